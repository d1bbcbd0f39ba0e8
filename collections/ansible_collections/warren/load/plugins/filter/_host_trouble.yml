---
DOCUMENTATION:
  name: _host_trouble
  short_description: Say which hosts could not be reached or read, and why
  version_added: 0.1.0
  author: warren.load contributors (@warren-load)
  description:
    - Private to the collection. It can change in any release.
    - For any task but the login, it leaves out the hosts whose login failed, because those have been reported.
  positional: host_vars, registered
  options:
    _input: {description: The names of the hosts., type: list, elements: str, required: true}
    host_vars: {description: Ansible's C(hostvars)., type: dict, required: true}
    registered: {description: The variable with a task's result. A result with C(msg) or C(_trouble) is a failure., type: str, required: true}
    form: {description: "The form of each line, with C({hosts}), C({predicate}) and C({cause}).", type: str}
EXAMPLES: |
  - name: Report the hosts that cannot be reached or read
    ansible.builtin.debug:
      msg: "{{ ansible_play_hosts_all | warren.load._host_trouble(hostvars, 'cluster_seen') | join(' ') }}"
RETURN:
  _value: {description: A line for each reason., type: list, elements: str}
