---
minor_changes:
  - hosts_up - on AWS and Hetzner, log in to the first manager before creating the other hosts.
  - hosts_up - warn of a load or a number of managers that Warren v1.6.0 cannot hold, before any cloud host is created.
  - hosts_up - in a cloud, create one manager by default if ``warren_load_binary`` is Warren v1.1 or later.
  - >-
    ``warren_load_all_regions`` is now true by default, and also applies to ``hosts_up`` and ``hosts_down``. Both fail if you have hosts of the same
    cluster in another AWS region. Set it to false to keep clusters of one name in several regions.
  - The shipped ``ansible.cfg`` compresses SSH traffic, which halves the upload of the Warren binary.
bugfixes:
  - hosts_up - on Hetzner, refuse a location that would split the cluster, or in which the machine types are not available.
  - hosts_up - on AWS, choose the image by the architecture of each machine type, and size the image's own root device.
  - hosts_up - do not choose an ECDSA key for AWS, and refuse a key file that is private or that the cloud would reject.
  - hosts_up - name the missing permission if AWS cannot create the service-linked role for spot instances.
  - hosts_up - log in with the key that ``warren_load_ssh_public_key`` names. Later playbooks remember that key.
