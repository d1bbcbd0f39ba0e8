---
requires_ansible: ">=2.22.0"
action_groups:
  # One `module_defaults: {group/warren.load.load: {...}}` sets managers, TLS and timeouts for all of them.
  load:
    - _admit
    - _join_token
    - _joined
    - _remove_nodes
    - cleanup
    - cluster_info
    - fault_target
    - preflight
    # The modules of the phases, by `make format`
    - _bare_nodes
    - _delete
    - _provoke
    - _replacements
    - _unstartable
    - _worker_trial
    - audit_writes
    - await_containers
    - capacity
    - create
    - hold
    - latency
    - probe
    - recovery
    - rolling_update
    - scale
    - settle
    - throughput
    # end

plugin_routing:
  modules:
    # The action of the phases, by `make format`
    _bare_nodes: {action_plugin: warren.load._phase}
    _delete: {action_plugin: warren.load._phase}
    _provoke: {action_plugin: warren.load._phase}
    _replacements: {action_plugin: warren.load._phase}
    _unstartable: {action_plugin: warren.load._phase}
    _worker_trial: {action_plugin: warren.load._phase}
    audit_writes: {action_plugin: warren.load._phase}
    await_containers: {action_plugin: warren.load._phase}
    capacity: {action_plugin: warren.load._phase}
    create: {action_plugin: warren.load._phase}
    hold: {action_plugin: warren.load._phase}
    latency: {action_plugin: warren.load._phase}
    probe: {action_plugin: warren.load._phase}
    recovery: {action_plugin: warren.load._phase}
    rolling_update: {action_plugin: warren.load._phase}
    scale: {action_plugin: warren.load._phase}
    settle: {action_plugin: warren.load._phase}
    throughput: {action_plugin: warren.load._phase}
    # end
    # Modules that need no action of their own
    _admit: {action_plugin: warren.load._framed}
    _container_specs: {action_plugin: warren.load._framed}
    _edits: {action_plugin: warren.load._framed}
    _firewall: {action_plugin: warren.load._framed}
    _join_token: {action_plugin: warren.load._framed}
    _joined: {action_plugin: warren.load._framed}
    _kill_containers: {action_plugin: warren.load._framed}
    _kill_step: {action_plugin: warren.load._framed}
    _remove_images: {action_plugin: warren.load._framed}
    _remove_nodes: {action_plugin: warren.load._framed}
    _round_host: {action_plugin: warren.load._framed}
    _victims: {action_plugin: warren.load._framed}
    _containers: {action_plugin: warren.load._framed}
    fault_target: {action_plugin: warren.load._framed}
    footprint: {action_plugin: warren.load._framed}
    _netns: {action_plugin: warren.load._framed}
    _resume: {action_plugin: warren.load._framed}
