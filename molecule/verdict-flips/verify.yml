---
- name: Verify that each defect misses its objectives alone
  hosts: localhost
  gather_facts: false
  vars:
    endings: "{{ lookup('ansible.builtin.file', warren_load_results_dir ~ '/endings.json') | from_json }}"
    left: "{{ query('processes', warren_load_state_dir ~ '/') }}"
  tasks:
    - name: Check exit code, levels, verdicts and last sentence
      ansible.builtin.assert:
        that:
          - endings[item.defect].rc == (2 if item.missed else 0)
          - missed == item.missed | sort
          - failed | difference(item.missed) | length == 0
          # A busy machine can make it "invalid" where it is about time; that it passes is out of the question.
          - not (rows | selectattr('id', 'in', item.missed) | selectattr('verdict', 'equalto', 'pass'))
          - results.judgement.green == (item.missed | length == 0)
          - item.missed | length == 0 or named | length > 0
        fail_msg: "{{ item.defect or 'healthy' }}: missed {{ missed }}, failed {{ failed }}, said {{ endings[item.defect].said }}"
        quiet: true
      vars:
        results: "{{ lookup('ansible.builtin.file', warren_load_results_dir ~ '/' ~ (item.defect or 'healthy') ~ '/latest/results.json') | from_json }}"
        rows: "{{ results.judgement.objectives }}"
        missed: "{{ rows | selectattr('level', 'in', ['missed', 'critical']) | map(attribute='id') | sort }}"
        failed: "{{ rows | selectattr('verdict', 'equalto', 'fail') | map(attribute='id') | sort }}"
        labels: "{{ rows | selectattr('id', 'in', item.missed) | map(attribute='label') }}"
        named: "{{ ([item.cause] if item.cause is defined else labels) | select('in', endings[item.defect].said) }}"
      loop: "{{ verdict_flips }}"
      loop_control: {label: "{{ item.defect or 'healthy' }}"}

    - name: Check that no process is left
      ansible.builtin.assert:
        that: left | length == 0
        fail_msg: "Still running: {{ left | map(attribute='command') | join('; ') }}"
        quiet: true
