---
warren_load_provider: netns
warren_load_sandbox: false
warren_load_worker_kind: hollow              # real ones need containerd and runc on this machine
# warren_load_netns_range: 10.213.0.0/16     # a network that this machine does not use yet
# warren_load_netns_latency: 0               # ms that each host adds to what it sends, where the kernel has netem
# warren_load_netns_loss: 0                  # percent
