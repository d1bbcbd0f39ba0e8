---
bugfixes:
  - docs - the 100-node recipe for AWS runs ``load-medium.yml`` and ``capacity.yml`` instead of ``load-massive.yml``, which Warren v1.6.0 cannot hold.
  - docs - the Google Cloud guide creates instances with an SSD boot disk and an SSH key, and has a recipe for 100 nodes.
