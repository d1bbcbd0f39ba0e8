---
- name: Wait until the other hosts have run their steps
  warren.load._run: {stage: wait_for_lanes}
  when: "'warren_load_companions' in groups or 'warren_load_sharers' in groups"

# A task of its own, because a task sees the hosts of the play as they were when it began.
- name: Record which hosts were dropped
  warren.load._run: {stage: record_dropped_hosts}
