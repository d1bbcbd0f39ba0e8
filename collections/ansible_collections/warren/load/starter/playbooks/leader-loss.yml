---
- name: Lose the leader under load
  ansible.builtin.import_playbook: warren.load.leader_loss
