---
# warren_load_endpoint: "10.0.0.1:8080"
# warren_load_ca_file: ca.crt          # without it, a TLS certificate is trusted on first use, shown, and pinned
warren_load_sandbox: false
