---
argument_specs:
  main:
    short_description: A worker's host has containerd, and images
    description:
      - In a host that is a network namespace, starts a containerd of its own. On other hosts it starts the service of the
        distribution, if that does not run.
      - Installs the distribution's containerd and runc if they are missing and C(warren_load_install_runtime) allows it.
      - If C(warren_load_image_archive) is set, starts a registry on the host's loopback that serves the images of that archive.
    options:
      containerd_port:
        description: Port of the registry.
        type: int
        default: 5000
  stopped:
    short_description: Containers and containerd are gone
    description:
      - Ends the registry, and in a host that is a network namespace also Warren's containers and containerd.
    options: {}
