---
- name: Check that the image archive exists
  ansible.builtin.fail:
    msg: >-
      warren_load_image_archive is {{ containerd_archive }}, which is not a file on the controller: create the archive with docker save, podman save or ctr
      images export, or remove the setting.
  run_once: true
  when:
    - containerd_archive != ''
    - containerd_archive is not file

- name: Check what the build's own containerd needs
  warren.load._call:
    call: _process
    name: "{{ inventory_hostname }}"
    state: queried
    pid_file: "{{ containerd_cluster.worker_dir }}/pid.json"
    _embedded_containerd: "{{ _containerd_in_build }}"
  register: containerd_embedded
  when: _containerd_in_build != ''

- name: Install the shim and runc, or say that they are missing
  ansible.builtin.include_tasks: shim.yml
  when: _containerd_is_embedded and containerd_embedded['_missing'] | length > 0 and not ansible_check_mode

# Prints "missing", "started", or nothing. Uses raw to avoid starting Python on the host.
- name: Start the containerd service
  warren.load._framed:
    module: ansible.builtin.raw
    arguments:
      _raw_params: |
        test -S /run/containerd/containerd.sock && exit 0
        systemctl start containerd && echo started && exit 0
        PATH=$PATH:/usr/local/sbin:/usr/local/bin:/usr/sbin
        command -v containerd >/dev/null || echo missing
        exit 1
  register: containerd_service
  changed_when: "'started' in containerd_service.stdout_lines | default([])"
  failed_when: containerd_service.unreached is defined
  when: not (containerd_here or _containerd_is_embedded)

- name: Install containerd or say why it does not run
  ansible.builtin.include_tasks: service.yml
  when:
    - not containerd_here
    - not ansible_check_mode
    - containerd_service.rc | default(0) != 0

- name: Run containerd in the network namespace
  when: containerd_here and not _containerd_is_embedded
  block:
    - name: Check that containerd and runc are installed
      ansible.builtin.fail:
        msg: >-
          Real workers need the programs containerd and runc, and this machine lacks {{ containerd_missing | join(' and ') }}: install them (on Debian and
          Ubuntu, apt-get install --no-remove {{ containerd_missing | join(' ') }}), or use hollow workers (hosts-up with workers=0, then warren_load_workers).
      vars:
        containerd_missing: "{{ lookup('ansible.builtin.pipe', 'for tool in containerd runc; do command -v $tool >/dev/null || echo $tool; done').split() }}"
      run_once: true
      when: containerd_missing | length > 0

    - name: Start containerd
      warren.load._call:
        call: _process
        name: containerd
        argv: [containerd, --config, "{{ containerd_files }}/containerd.toml"]
        pid_file: "{{ containerd_dir }}/pid.json"
        log_file: "{{ containerd_dir }}/log"
        on_change: keep
        ready_pattern: containerd successfully booted

- name: Bring the image archive to the host
  when:
    - not containerd_here
    - containerd_archive != ''
  block:
    - name: Create the folder for the image archive
      warren.load._call:
        call: _state_folder
        path: "{{ containerd_dir }}"

    - name: Copy the image archive
      warren.load._framed:
        module: ansible.builtin.copy
        arguments:
          src: "{{ containerd_archive }}"
          dest: "{{ containerd_dir }}/images.tar"
          mode: "0600"

- name: Start the registry for the image archive
  warren.load._call:
    call: _process
    name: The registry of {{ containerd_archive | basename }}
    argv:
      - "{{ ansible_playbook_python if containerd_here else 'python3' }}"
      - "{{ containerd_registry }}"
      - --archive
      - "{{ containerd_archive if containerd_here else containerd_dir ~ '/images.tar' }}"
      - --port
      - "{{ containerd_port | string }}"
    environment:
      PYTHONPATH: "{{ (role_path ~ '/../../../../..') | realpath if containerd_here else containerd_library }}"
    files: "{{ {} if containerd_here else containerd_programs }}"
    pid_file: "{{ containerd_dir }}/registry.json"
    log_file: "{{ containerd_dir }}/registry.log"
    identity: "{{ lookup('warren.load._run', 'archive_stamp') }}"
    labels: {archive: "{{ lookup('warren.load._run', 'archive_stamp') }}"}
    on_change: restart
    ready_ports: ["127.0.0.1:{{ containerd_port }}"]
  when: containerd_archive != ''
