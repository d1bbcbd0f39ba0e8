---
- name: Lose the worker with most containers under load
  ansible.builtin.import_playbook: warren.load.worker_loss
