---
warren_load_port_base: 21200
# The scenario shows that all parts work together, and not what the server does regularly.
warren_load_latency_seconds: 5
