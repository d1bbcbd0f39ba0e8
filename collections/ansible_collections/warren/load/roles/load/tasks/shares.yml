---
# The lane of a generator other than the first: its share of each step that has a schedule of calls.
- name: Send this generator's share of the calls
  warren.load._share:
    step: "{{ item }}"
  loop: "{{ lookup('warren.load._run', 'shared_steps') }}"
  vars:
    ansible_python_interpreter: "{{ generator_python }}"

- name: Remove the files of the run from the generator
  warren.load.state_folder:
    path: "{{ load_cluster.shares_dir }}"
    state: absent
  changed_when: false
  # On a lost generator they stay until the next run, or cleanup.yml.
  failed_when: false
