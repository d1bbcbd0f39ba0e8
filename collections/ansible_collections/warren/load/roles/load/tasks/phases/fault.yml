---
# Injects one fault. A fault undoes itself when it is no longer renewed, even if this playbook dies.
- name: Wait for the previous fault to end
  ansible.builtin.wait_for:
    # To wait, to choose and to begin take a second at least.
    timeout: "{{ load_fault_left | int - 1 }}"
  when:
    - load_turn > 0
    - load_fault_left | int > 1

- name: Choose the target of the fault
  warren.load.fault_target:
    role: "{{ load_cluster.fault.role }}"
    kind: "{{ load_cluster.fault.kind }}"
    # Whether all can be hit is asked before the first is.
    count: "{{ load_cluster.fault.count if load_turn == 0 else 1 }}"
    hit: "{{ load_fault_rows | map(attribute='target') | list }}"
    anyway: "{{ load_cluster.fault.anyway }}"
    beside: "{{ load_work_dir if load_turn == 0 else omit }}"
    after: "{{ load_cluster.fault.after }}"
  register: load_fault_choice
  vars:
    load_phase: faults
    ansible_python_interpreter: "{{ load_cluster.python }}"

- name: Inject the fault and undo it
  vars:
    load_victim: "{{ load_fault_choice.targets | first }}"
    load_candidate: "{{ load_cluster.fault.candidates | selectattr('name', 'equalto', load_victim) | first }}"
    load_fault_id: "{{ load_cluster.fault.kind }}-{{ load_victim }}"
    load_fault_where: {host: "{{ load_candidate.host }}", own_clock: "{{ not load_candidate.ask.shares_kernel }}"}
    load_fault_asked_of: >-
      {{ hostvars[load_candidate.host].load_fault_asked.results | selectattr('item.name', 'equalto', load_victim) | first }}
  block:
    - name: Inject the fault
      warren.load.fault:
        dir: "{{ load_candidate.dir }}"
        id: "{{ load_fault_id }}"
        run_id: "{{ load_run_id }}"
        pid: "{{ load_fault_asked_of.pid | default(0) }}"
        seconds: "{{ load_cluster.fault.seconds }}"
      module_defaults:
        warren.load.fault: "{{ load_candidate.ask }}"
      delegate_to: "{{ load_candidate.host }}"
      changed_when: false
      register: load_fault_armed
      vars:
        load_phase: faults

    - name: Remember the fault
      ansible.builtin.set_fact:
        load_fault_since: "{{ now(utc=true, fmt=load_fault_clock) }}"
        load_fault_rows: "{{ load_fault_rows + load_fault_armed.faults | map('combine', load_fault_where) | list }}"

    - name: Record the target and the time of the fault
      ansible.builtin.file:
        path: "{{ load_work_dir }}/hit-{{ load_victim }}"
        state: touch
        mode: "0600"
      changed_when: false

    - name: Report the fault
      ansible.builtin.debug:
        msg: Injected fault {{ load_cluster.fault.kind }} on {{ load_victim }}. {{ load_fault_choice.notes | join(' ') }}

    - name: Keep the fault active
      warren.load.fault:
        state: renewed
        dir: "{{ load_candidate.dir }}"
        run_id: "{{ load_run_id }}"
      delegate_to: "{{ load_candidate.host }}"
      changed_when: false
      failed_when: false
      ignore_unreachable: true
      # A killed process needs no renewal.
      loop: "{{ range(0 if load_cluster.fault.kind == 'kill' else (load_cluster.fault.seconds // load_fault_renewal) | int + 1) | list }}"
      loop_control:
        label: "{{ load_victim }}"
        pause: "{{ load_fault_renewal }}"
        break_when: load_fault_left | int <= load_fault_renewal

    - name: Wait until the fault is due to end
      ansible.builtin.wait_for:
        timeout: "{{ load_fault_left }}"
      when: load_cluster.fault.kind != 'kill'
  always:
    - name: End the fault
      block:
        - name: Undo the fault
          warren.load.fault:
            state: undone
            dir: "{{ load_candidate.dir }}"
            run_id: "{{ load_run_id }}"
            id: "{{ load_fault_id }}"
          delegate_to: "{{ load_candidate.host }}"
          changed_when: false
          vars:
            load_phase: faults
      always:
        - name: Read the record of the fault
          warren.load.fault:
            state: queried
            dir: "{{ load_candidate.dir }}"
          delegate_to: "{{ load_candidate.host }}"
          register: load_fault_seen
          vars:
            load_phase: faults

        - name: Remember how the fault ended
          ansible.builtin.set_fact:
            load_fault_rows: "{{ load_fault_rows | rejectattr('id', 'equalto', load_fault_id) | list + load_fault_whole }}"
          vars:
            load_fault_whole: >-
              {{ load_fault_seen.faults | selectattr('run_id', 'equalto', load_run_id) | selectattr('id', 'equalto', load_fault_id)
                 | selectattr('began') | map('combine', load_fault_where) | list }}
          when: load_fault_whole | length > 0
