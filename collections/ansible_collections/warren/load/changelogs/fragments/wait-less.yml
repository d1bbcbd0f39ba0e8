---
minor_changes:
  - If the scheduler cannot place the load in time, a run ends once it has profiled Warren. ``warren_load_give_up=false`` also times the calls.
