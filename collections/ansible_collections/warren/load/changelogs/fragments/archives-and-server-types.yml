---
minor_changes:
  - >-
    At Hetzner, hosts without a type in ``warren_load_machine_types`` get the cheapest type that is in stock and fits the binary and the load, instead of
    ``cx23``. The plan shows it.
  - The file in ``warren_load_image_archive`` may be compressed with gzip, bzip2, xz or zstd.
bugfixes:
  - On containerd 2, ``warren_load_image_pull=before`` works with archives that hold only some platforms of an image, as ``docker save`` writes them.
  - A pull from an archive no longer gets another image whose name ends in the same way.
  - A Hetzner type that is sold out or retired is refused before anything is created, with every supported version of hetzner.hcloud.
  - The cloud recipes give ``docker save`` the platform, which it needs on Apple silicon.
