---
argument_specs:
  main:
    short_description: Set up containerd and images on a worker host
    description:
      - On a network namespace host, starts a separate containerd. On other hosts it starts the distribution's
        containerd service if that service is not running. A node that embeds containerd gets neither.
      - Installs the distribution's containerd and runc if they are missing and C(warren_load_install_runtime) allows it.
      - If C(warren_load_image_archive) is set, the role serves the images of that archive from a registry on the host's
        loopback interface.
    options:
      containerd_port:
        description: Port of the registry.
        type: int
        default: 5000
  stopped:
    short_description: Stop the registry, containers and containerd
    description:
      - Stops the registry. On a network namespace host it also stops Warren's containers and containerd.
    options: {}
