---
warren_load_provider: lima
# ansible-doc -t role warren.load.lima_hosts
# lima_hosts_image: debian-13
# lima_hosts_worker: {cpus: 2, memory: 4GiB}
