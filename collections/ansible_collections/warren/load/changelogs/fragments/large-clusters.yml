---
minor_changes:
  - On AWS, ``warren_load_manager_disk_type=io2`` gives the managers a faster disk.
  - A capacity search reads real workers' late heartbeats from their logs.
  - >-
    By default, a cleanup ends when Warren has made no progress for two minutes, whatever the size of the load, and says why records are left.
    Its progress line counts the records that Warren has marked for shutdown.
bugfixes:
  - A step of the generator's clock, as after a VM was paused, no longer makes correct lists count as wrong replies.
  - A record that a heartbeat restores just after Warren deleted it no longer counts as a wrong reply.
  - With global services, a capacity search judges containers and nodes. It no longer demands 500 services, and that JUnit case is skipped.
  - A slow disk is named as a cause when the containers are spread over many workers, and in a capacity search.
  - A busy manager that misses scrapes of its metrics no longer gets a finding for wasted writes.
  - The cleanup no longer takes minutes if a real worker's heartbeat comes just before each pass of Warren's reconciler.
  - A capacity search no longer blames Warren for a create that timed out while other programs took the manager's CPU.
