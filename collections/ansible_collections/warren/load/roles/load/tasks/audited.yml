---
- name: Collect the errors of all steps
  ansible.builtin.set_fact:
    load_trouble: "{{ lookup('warren.load._run', 'errors').trouble }}"
    load_broken: "{{ lookup('warren.load._run', 'errors').broken }}"
  when: not ansible_check_mode
