---
# Hosts on Hetzner Cloud. hosts-up makes what this file finds: servers of the name that stands behind warren-load-run, in the one location below.
# For a second cluster copy the folder and change that name. The project's API token is read from HCLOUD_TOKEN.
plugin: hetzner.hcloud.hcloud
label_selector: warren-load-run=cluster-1
locations:
  - fsn1
status: [running]
group: hetzner
hostname: "{{ hcloud_labels['warren-load-host'] }}"
groups:
  managers: hcloud_labels['warren-load-role'] == 'manager'
  workers: hcloud_labels['warren-load-role'] == 'worker'
  generators: hcloud_labels['warren-load-role'] == 'generator'
compose:
  warren_load_node_address: hcloud_private_networks[0].ip
  warren_load_host_id: hcloud_id
