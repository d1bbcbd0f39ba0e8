---
minor_changes:
  - Progress lines are not repeated while nothing changes. A short line after 1, 2 and then every 4 minutes shows that the run is alive.
  - Hosts share the line of a change, and the state of containerd is summed over the workers that were asked.
  - The callback ``quiet`` omits idle hosts from the recap, and does not repeat the verdict after the summary.
  - The measurements of timed calls and of hollow workers have ``timeouts``, the part of ``errors`` that got no reply in time.
