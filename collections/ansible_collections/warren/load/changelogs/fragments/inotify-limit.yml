---
bugfixes:
  - >-
    New Lima VMs and cloud hosts raise ``fs.inotify.max_user_instances`` to at least 65536 at every boot. On cgroup v2,
    each container takes one of root's inotify instances, so even ``load-small.yml`` could use up the default of 128.
    Existing VMs and hosts are not changed.
