---
# Runs after processes were stopped, and reports the hosts on which some may still be running.
- name: Check that everything was stopped
  ansible.builtin.fail:
    msg: >-
      {{ ((cluster_unreached | join(', ') ~ ' could not be reached, so Warren may still run there. Run this playbook again when '
           ~ ('it accepts' if cluster_unreached | length == 1 else 'they accept') ~ ' your login. ')
          if cluster_unreached else '')
         ~ ('On ' ~ cluster_others | join(', ') ~ ' not everything was stopped, see above.' if cluster_others else '') }}
  vars:
    cluster_troubled: "{{ hostvars | dict2items | selectattr('value.take_down_trouble', 'defined') }}"
    cluster_unreached: "{{ cluster_troubled | selectattr('value.take_down_unreached') | map(attribute='key') | sort }}"
    cluster_others: "{{ cluster_troubled | rejectattr('value.take_down_unreached') | map(attribute='key') | sort }}"
  when: cluster_troubled | length > 0
