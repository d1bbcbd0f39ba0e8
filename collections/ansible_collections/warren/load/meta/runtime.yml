---
requires_ansible: ">=2.22.0"
action_groups:
  # One `module_defaults: {group/warren.load.load: {...}}` sets managers, TLS and timeouts for all of them.
  load:
    - cleanup
    - cluster_info
    - fault_target
    - preflight
    # The modules of the phases, by `make format`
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
    fault_target: {action_plugin: warren.load._framed}
    footprint: {action_plugin: warren.load._framed}
