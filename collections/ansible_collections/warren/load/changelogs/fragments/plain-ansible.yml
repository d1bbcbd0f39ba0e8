---
minor_changes:
  - The collection no longer patches Ansible. Modules on the controller start like any other, which adds a few seconds to a run.
deprecated_features:
  - Python module ``plugin_utils.own_host`` is deprecated. Derive action plugins from Ansible's ``ActionBase``.
