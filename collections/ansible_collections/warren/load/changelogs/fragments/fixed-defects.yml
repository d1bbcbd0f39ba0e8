---
minor_changes:
  - The setting ``warren_load_fixed``, and the input ``fixed`` of the GitHub action, list the known defects that the tested build no longer has.
    The number of managers, memory and host sizes, and the plan's warnings assume all others.
bugfixes:
  - The memory check adds up the containers of workers that share a machine.
