---
DOCUMENTATION:
  name: _seconds
  short_description: Convert a duration to seconds
  version_added: 0.1.0
  author: warren.load contributors (@warren-load)
  description: Private to the collection. It can change in any release.
  positional: name
  options:
    _input: {description: A duration such as V(90) or V(15m)., type: raw, required: true}
    name: {description: The variable to name in an error., type: str, required: true}
EXAMPLES: |
  - name: Wait
    ansible.builtin.wait_for:
      timeout: "{{ my_timeout | warren.load._seconds('my_timeout') | int }}"
RETURN:
  _value: {description: Seconds., type: float}
