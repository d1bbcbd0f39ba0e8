---
- name: Mark this run as ready
  ansible.builtin.file:
    path: "{{ barrier_own }}"
    state: touch
    mode: "0600"
  delegate_to: localhost

- name: Wait for the other run
  ansible.builtin.wait_for:
    path: "{{ barrier_other }}"
    timeout: 1800
  delegate_to: localhost
