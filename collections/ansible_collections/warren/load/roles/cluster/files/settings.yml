---
# Declares every setting, without its prefix warren_load_, under the title of its section in the manual.
# `make format` writes meta/argument_specs.yml, docs/settings.md, the limits in docs/limits.md, the Python types and constants,
# and plugins' defaults from this file.
#
# description       in Ansible's markup. The sentences about the type and the short name are added
# type              text (the default), boolean, integer, number, duration or list
# choices           the values that a text may have
# unit              of a duration: milliseconds, seconds or hours
# minimum           by default 0
# maximum           every integer, number and duration needs one, well above real use. Limits of products are in records/limits.py
# default           leave it out if the code derives it from other settings
# short             a second name, for -e
# scope             cluster (the default): one value, the generator's
#                   node: hosts may differ, except those of the sandbox
#                   host: describes one host
#                   new_hosts: read only when hosts are created
# incidental        true if it says only where or how a run works, so that a run that ignores it tests the same
# ansible_type      if not str for a text, and otherwise raw, which lets an empty value mean the default
# plugin_options    the options into whose documentation the default is written. Code that runs on hosts finds it in records/defaults.py

Cluster and program:
  cluster:
    description: Name of the cluster in messages and directories. Defaults to V(sandbox), or to a name derived from the manager's address.
    incidental: true
  sandbox:
    description: Whether the managers run on this machine. The playbooks may then start and stop the managers.
    type: boolean
    scope: node
    incidental: true
    ansible_type: bool
  endpoint:
    description: >-
      API address, C(host:port), of a running cluster, such as that of a manager or a load balancer. All calls go there, and the inventory's
      managers and workers are only read.
  binary:
    description: >-
      The Warren program, as a file on the controller or a URL; see role P(warren.load.binary#role). C({arch}) is replaced by each host's
      V(amd64) or V(arm64). Without it, the sandbox runs the simulator. To run the simulator in network namespaces, give the value
      V(simulator).
    scope: node
  binary_sha256:
    description: >-
      SHA-256 of C(warren_load_binary), required for a URL. If the URL contains C({arch}), give a dictionary with one checksum for each
      architecture.
    scope: node
    incidental: true
    ansible_type: raw
  fixed:
    description: >-
      The ids of the known defects that the tested build no longer has, such as V(placement); see C(docs/known-defects.md). A run
      that sees one of them fails. It never changes a simulated manager.
    type: list
  worker_kind:
    description: >-
      What runs on the hosts in the group C(workers). V(real) needs containerd and runc. V(hollow) runs no containers. Can be set for each
      host. The sandbox and C(inventories/netns) are hollow unless you give V(real). With the simulator all workers are hollow.
    choices: [real, hollow]
    default: real
    scope: node
  external_containerd:
    description: >-
      Whether the nodes that the playbooks start use the host's containerd, although the build embeds one.
    type: boolean
    default: false
    scope: node
  install_runtime:
    description: >-
      Whether to install the distribution's C(containerd) and C(runc) on real workers that lack containerd, its shim or runc. By default only on hosts that
      C(hosts_up) created. They are never uninstalled.
    type: boolean
    scope: node
    incidental: true
  missing_workers:
    description: >-
      Percentage of the hosts in the group C(workers) that may be unreachable, or fail their installation. If more are missing,
      C(cluster_up) fails and load tests are refused.
    type: number
    maximum: 100
    default: 10
    incidental: true
    ansible_type: float
  access_from:
    description: >-
      Further addresses or networks that may reach the managers that the playbooks start on your hosts. With V(all), their ports are not
      restricted.
    type: list
    scope: node
    incidental: true
  wipe:
    description: >-
      Whether C(cluster_down) deletes the nodes' data and logs, and C(cluster_up) those of an earlier cluster. Warren cannot start on old
      data. It also lets C(cluster_up) and load tests replace a running cluster that has another build or other settings.
    type: boolean
    default: false
    short: wipe
    scope: node
    incidental: true
  managers:
    description: >-
      Number of managers, V(1), V(3) or V(5). By default, as many as the inventory lists or the sandbox's scale has. A running sandbox keeps
      its number. A Warren with TLS gets 1 by default, unless C(warren_load_fixed) has V(manager-join).
    type: integer
    minimum: 1
    maximum: 100
  workers:
    description: >-
      Number of hollow workers, on the generator or divided among the group C(hollow_workers). By default 0. In the sandbox it is the number
      of workers of either kind, and depends on the scale.
    type: integer
    maximum: 10000
  provider:
    description: >-
      Where C(hosts_up) creates hosts: V(lima), V(netns), V(aws) or V(hetzner). The inventory sets it.
    scope: node
    incidental: true
  netns_name:
    description: Name of the network that connects the network namespace hosts. The inventory file sets it.
    default: warren
    incidental: true
    plugin_options: [inventory/netns.name, connection/_netns.network]
  netns_directory:
    description: Folder that stores the state and the files of the network namespace hosts. The inventory file sets it.
    default: /var/lib/warren-load-netns
    incidental: true
    plugin_options: [inventory/netns.directory, connection/_netns.directory]
  wheels:
    description: A folder with the generator's libraries as wheels. See role C(generator).
    scope: node
    incidental: true
    ansible_type: path

Creating hosts:
  manager_hosts:
    description: >-
      Number of manager hosts that the playbook C(hosts_up) creates. The default is 1 if C(warren_load_binary) uses TLS, unless
      C(warren_load_fixed) has V(manager-join).
    type: integer
    minimum: 1
    maximum: 100
    default: 3
    short: managers
    scope: new_hosts
  worker_hosts:
    description: Number of worker hosts that the playbook C(hosts_up) creates.
    type: integer
    maximum: 1000
    default: 2
    short: workers
    scope: new_hosts
  netns_range:
    description: >-
      Unused private network for hosts in network namespaces. The controller gets its last address. V(auto) is the first free /16 from
      10.213.0.0 on.
    default: auto
    scope: new_hosts
    incidental: true
  netns_latency:
    description: Delay of every packet that a namespace sends, so a round trip takes twice as much. Needs netem.
    type: duration
    unit: milliseconds
    maximum: 60000
    default: 0
    scope: new_hosts
  netns_loss:
    description: Percentage of outgoing packets that are dropped on each network namespace host. Needs netem in the kernel.
    type: number
    maximum: 100
    default: 0
    scope: new_hosts
  generator_hosts:
    description: >-
      Number of generator hosts that C(hosts_up) creates. On Lima it creates none unless this is given. In namespaces, V(1) means the
      controller.
    type: integer
    maximum: 100
    default: 1
    short: generators
    scope: new_hosts
  machine_types:
    description: >-
      Machine type of cloud hosts. Give one type for all hosts, or a dictionary with C(managers), C(workers) and C(generators).
      C(docs/clouds.md) has the defaults.
    scope: new_hosts
    ansible_type: raw
  machine_image:
    description: Machine image of cloud hosts. On AWS, give the AMI id. By default the newest Debian 13.
    scope: new_hosts
  machine_disk:
    description: Disk size of AWS hosts in GB.
    type: integer
    minimum: 8
    maximum: 10000
    default: 20
    scope: new_hosts
  manager_disk_type:
    description: Volume type of new managers on AWS. V(io2) has faster syncs, and gets 3000 IOPS like V(gp3).
    choices: [gp3, io2]
    default: gp3
    scope: new_hosts
  machine_prices:
    description: A dictionary of hourly prices by machine type, to correct the estimate.
    scope: new_hosts
    incidental: true
    ansible_type: dict
  spot:
    description: Whether to use AWS spot instances.
    type: boolean
    default: false
    scope: new_hosts
    incidental: true
  expires_after:
    description: Time after which the cloud hosts of hosts-up.yml expire. AWS hosts then terminate, but Hetzner's keep running.
    type: duration
    unit: hours
    minimum: 0.25
    maximum: 2400
    default: 8
    scope: new_hosts
    incidental: true
  owner:
    description: Owner tag of cloud hosts. Defaults to your user name and machine name. All hosts of a cluster must have the same owner.
    scope: new_hosts
    incidental: true
  answer_deadline:
    description: How long to wait for new hosts to accept SSH connections.
    type: duration
    unit: seconds
    minimum: 1
    maximum: &month 2592000
    default: 300
    scope: new_hosts
    incidental: true
  zone:
    description: >-
      Availability zone of new AWS hosts. Defaults to the zone of the existing hosts, or else to the first zone that offers the requested
      machine types.
    scope: new_hosts
    incidental: true
  all_regions:
    description: >-
      Whether C(hosts_up), C(hosts_list) and C(hosts_down) also look for hosts in the AWS regions that the inventory does not name. They
      never change anything in those regions.
    type: boolean
    default: true
    scope: new_hosts
    incidental: true
  ssh_from:
    description: Addresses or networks that may reach cloud hosts by SSH. By default your public address.
    type: list
    scope: new_hosts
    incidental: true
  ssh_public_key:
    description: >-
      Public SSH key for cloud hosts. By default the first of C(~/.ssh/id_ed25519.pub), C(id_ecdsa.pub) (not on AWS) and C(id_rsa.pub).
      Logins use the private key next to it, or ssh-agent. Later playbooks remember the key that C(hosts_up) used.
    scope: new_hosts
    incidental: true

Size of the load:
  scale:
    description: >-
      Size of the load. V(small) is 50 services of 3 containers, V(medium) 200 of 3, V(large) 1000 of 3, and V(massive) 1000 of 10. In that
      order, the sandbox has 2, 5, 10 or 100 workers. It has 1 manager at V(small) and 3 otherwise, if the build
      supports that. With V(custom), you set the services and replicas, and the sandbox has as many nodes as for V(large).
    choices: [small, medium, large, massive, custom]
    default: small
    short: scale
    plugin_options: [modules/capacity.scale]
  services:
    description: Number of services to create. The default depends on C(warren_load_scale).
    type: integer
    minimum: 1
    maximum: 100000
    short: services
  replicas:
    description: Number of containers for each service. The default depends on C(warren_load_scale).
    type: integer
    minimum: 1
    maximum: 10000
    short: replicas
  scenario_file:
    description: The scenario that playbook C(scenario) runs, as the path of a YAML file or the name of a built-in scenario.
    short: scenario_file
  services_file:
    description: A YAML file on the controller that lists kinds of services, which the run uses in rotation; see C(docs/scenarios.md).
    short: services_file

Containers:
  image:
    description: Container image of the services. The name must include the registry.
    default: registry.k8s.io/pause:3.9
    plugin_options: [modules/create.image, modules/hold.image]
  container_memory:
    description: >-
      Memory in MB that a real container needs, with its shim. A run is refused if a worker has too little. V(0) disables this check.
    type: number
    maximum: 1000000
    default: 8
    incidental: true
    ansible_type: float
  image_archive:
    description: >-
      An archive on the controller, from C(docker save), C(podman save) or C(ctr images export). Each real worker pulls its images from a
      local registry, under names such as C(127.0.0.1:5000/nginx:alpine). With only one image, you can omit C(warren_load_image).
    scope: node

Connection and folders:
  dialect:
    description: >-
      Version of Warren's API, V(tasks) as before v1.1 or V(containers) as in v1.6.0. V(auto) detects it. The simulated sandbox defaults to
      V(containers) with one manager at scale V(small), and otherwise to V(tasks).
    choices: [auto, tasks, containers]
    default: auto
    incidental: true
    plugin_options: [doc_fragments/connection.dialect]
  tls:
    description: Whether the API uses TLS. A CA file or a client certificate implies V(tls).
    choices: [auto, plaintext, tls]
    default: auto
    incidental: true
    plugin_options: [doc_fragments/connection.tls]
  ca_file:
    description: >-
      Path of the cluster's CA certificate on the generator. If no CA is given, each manager's certificate is trusted on first use, and
      pinned.
    incidental: true
  tls_name:
    description: The host name in the certificates of the managers.
    default: localhost
    incidental: true
    plugin_options: [doc_fragments/connection.tls_name]
  client_cert_file:
    description: Path of a client certificate on the generator.
    incidental: true
  client_key_file:
    description: The key of the client certificate.
    incidental: true
  port_base:
    description: >-
      First port of the sandbox. Node I(i) uses ten ports, starting at this port plus 10 times I(i). If the default ports are in use, the
      sandbox takes the next free ones.
    type: integer
    minimum: 1024
    maximum: 65486
    default: 17000
    incidental: true
  state_dir:
    description: >-
      Folder for the files of clusters and runs; C(docs/security.md) has its defaults. Each remote host uses a subfolder, because hosts may
      share a file system. V(~/) is the home of the user that tasks run as.
    scope: node
    incidental: true
  results_dir:
    description: Folder for results. By default C(results) in the checkout's root, or else in the current directory.
    incidental: true

Objectives:
  fail_at:
    description: >-
      The run fails if an objective is at this level or at a worse level. So V(acceptable) holds each judged objective to its target. An
      objective without a critical limit fails at V(missed) even if this setting is V(critical).
    choices: [acceptable, missed, critical]
    default: missed
    plugin_options: [modules/capacity.fail_at, modules/judge.fail_at]
  all_targets:
    description: >-
      Whether the advisory objectives count towards the verdict. These are the targets that Warren publishes outside its load testing
      guide's table; see C(docs/objectives.md).
    type: boolean
    default: false
  objectives_file:
    description: A file that changes, adds or switches off objectives. See C(docs/objectives.md).

Create, await and cleanup:
  create_concurrency:
    description: Number of create calls that may be outstanding at a time.
    type: integer
    minimum: 1
    maximum: 10000
    default: 1
    plugin_options: [modules/create.concurrency]
  create_rate:
    description: Planned create calls per second. With V(0), services are created as fast as C(warren_load_create_concurrency) allows.
    type: number
    maximum: 100000
    default: 0
    plugin_options: [modules/create.rate]
  create_deadline:
    description: >-
      Timeout of the create phase. By default 120 s plus 2 s for each service. The default also allows for C(warren_load_create_rate).
    type: duration
    unit: seconds
    minimum: 1
    maximum: *month
    incidental: true
  await_deadline:
    description: How long to wait until all containers run. The default is 300 s or 0.1 s per container, whichever is longer.
    type: duration
    unit: seconds
    minimum: 1
    maximum: *month
    incidental: true
  cleanup_deadline:
    description: If Warren removes nothing for this long, the cleanup stops and reports what is left.
    type: duration
    unit: seconds
    minimum: 1
    maximum: *month
    default: 120
    incidental: true

Latency:
  latency_calls:
    description: Number of calls that measure latency. By default 1000 at scale V(small) and 3000 otherwise.
    type: integer
    minimum: 1
    maximum: 50000000
  latency_seconds:
    description: >-
      How long to measure latency. By default 60 s at scale V(small) and 120 s otherwise, divided by C(warren_load_clock_factor). In a load
      test, a p99 cannot pass in less than the default time.
    type: duration
    unit: seconds
    minimum: 1
    maximum: *month
  latency_rate:
    description: >-
      Planned calls per second, or the final rate of V(ramp) and V(steps). Set at most two of rate, calls and seconds. C(api_throughput)
      finds the rate itself.
    type: number
    minimum: 0.001
    maximum: 100000
  latency_arrivals:
    description: >-
      How the calls are spaced. V(poisson) is random, as with independent users. V(ramp) raises the rate steadily, and V(steps) in five
      steps. With a rising rate, latency is reported for each rate but not judged, because the limits assume a constant rate.
    choices: [poisson, constant, ramp, steps]
    default: poisson
    ansible_type: raw
    plugin_options: [doc_fragments/calls.arrivals]
  latency_warm_up:
    description: >-
      How long to send calls before the measurement starts. V(0) disables the warm-up. The default is 2 s or 5 % of the measurement's
      duration, whichever is shorter.
    type: duration
    unit: seconds
    maximum: 3600
  latency_methods:
    description: >-
      RPCs to call, by their names since Warren v1.1, with weights as in V(ListServices:8,GetService:1,UpdateService:1). Reads are
      V(GetClusterInfo), V(GetService), V(ListContainers), V(ListNodes), V(ListSecrets), V(ListServices) and V(ListVolumes). The writes
      V(UpdateService), to the current replica count, and V(DeleteSecret), of a secret that does not exist, cost one Raft commit and change
      nothing.
    type: list
    default: ListServices
    plugin_options: [doc_fragments/calls.methods, modules/capacity.methods]
  latency_concurrency:
    description: Number of callers in a closed loop, whose latency is reported but not judged. With V(0), calls are sent at planned times.
    type: integer
    maximum: 10000
    default: 0
    plugin_options: [modules/latency.concurrency]
  give_up:
    description: >-
      Whether to stop measuring latency once a fifth of the calls have failed, and to skip the steps that a certain miss would
      spoil. More of either could not change the verdict.
    type: boolean
    default: true
    incidental: true
    plugin_options: [doc_fragments/calls.give_up]
  probe_services:
    description: >-
      Number of extra services that sample scheduler latency and creation rate while latency is measured. By default one for every 3 s, up
      to 40.
    type: integer
    maximum: 1000
  seed:
    description: Random seed for the times of the calls and the canaries' writes, by default new for each run. The results record it.
    type: integer
    maximum: 4294967295
    incidental: true

Permissions:
  follow_unlisted:
    description: >-
      Whether to send the load to a leader that is neither in the inventory nor in C(warren_load_endpoint). Its certificate is trusted only
      if first seen before the load starts.
    type: boolean
    default: false
    incidental: true
    plugin_options: [doc_fragments/connection.follow_unlisted]
  allow_foreign:
    description: Whether to put load on a cluster that has services that no load test created. A fault also needs C(warren_load_fault_anyway).
    type: boolean
    default: false
    incidental: true
    plugin_options: [modules/preflight.allow_foreign]

Profiles:
  profile:
    description: Whether to take profiles of every manager and worker before, during and after the load. The simulator has no profiles.
    type: boolean
    default: false
    short: profile
    incidental: true
  profile_seconds:
    description: Length of CPU profiles.
    type: duration
    unit: seconds
    minimum: 1
    maximum: 3600
    default: 30
    incidental: true
    plugin_options: [modules/profile.cpu_seconds]
  profile_interval:
    description: >-
      Time between heap and goroutine profiles during a load. The first three intervals are at most 4, 8 and 16 s. The interval doubles
      after every ten profiles. V(0) disables these profiles.
    type: duration
    unit: seconds
    maximum: *month
    default: 30
    incidental: true
  memory_profile_rate:
    description: >-
      Bytes per heap sample in the nodes that the playbooks start. V(0) keeps Go's 512 KB. Smaller values find smaller leaks but cost CPU;
      see C(docs/profiles.md).
    type: integer
    maximum: 1000000000
    default: 0
    scope: node
    incidental: true

Resizing and rolling updates:
  scale_to:
    description: >-
      Replica count of each service after a C(scale) step. Give a number, V(double) for twice the current count, or V(initial) for the count
      at creation.
    default: double
    plugin_options: [modules/scale.to]
  update_image:
    description: >-
      Image that a rolling update deploys. The name must include the registry. By default an image from the image archive gets a new tag, as
      does any image in a sandbox with only hollow workers. Other services are redeployed with their current image.

Capacity search:
  capacity_dimension:
    description: >-
      The quantity that the playbook C(capacity) increases to find the cluster's limit.
    choices: [services, replicas, nodes, rate]
    default: services
    short: dimension
    plugin_options: [modules/capacity.dimension]
  capacity_budget:
    description: Time limit of the search.
    type: duration
    unit: seconds
    minimum: 1
    maximum: *month
    default: 1800
    short: budget
    plugin_options: [modules/capacity.budget]
  capacity_start:
    description: The first size that the search tries; see C(docs/capacity.md) for the defaults.
    type: integer
    minimum: 1
    maximum: 100000
  capacity_max:
    description: The largest size that the search tries.
    type: integer
    minimum: 1
    maximum: 100000
  capacity_predict:
    description: A size for which the report estimates a manager's memory and CPU.
    type: integer
    minimum: 1
    maximum: 1000000000
    short: predict

Soak and leak detection:
  hold:
    description: How long the playbook C(soak) holds the load.
    type: duration
    unit: seconds
    minimum: 1
    maximum: *month
    default: 3600
    short: hold
  churn:
    description: Percentage of services that the playbook C(soak) replaces every C(warren_load_churn_interval).
    type: number
    maximum: 100
    default: 0
    short: churn
    plugin_options: [modules/hold.churn]
  churn_interval:
    description: Time from the start of one churn cycle to the start of the next.
    type: duration
    unit: seconds
    minimum: 1
    maximum: *month
    default: 60
    plugin_options: [modules/hold.churn_interval]
  churn_purge:
    description: >-
      Whether churn also removes the container records that Warren keeps for deleted services. Otherwise the records accumulate, and workers
      keep running those containers.
    type: boolean
    default: true
    plugin_options: [modules/hold.purge]
  settle:
    description: How long C(leak_detection) waits after its deletes, as the total for all rounds.
    type: duration
    unit: seconds
    minimum: 1
    maximum: *month
    default: 1800
    short: settle
  rounds:
    description: How many times the playbook C(leak_detection) creates and deletes its services.
    type: integer
    minimum: 1
    maximum: 1000
    default: 6
    short: rounds

Faults:
  fault:
    description: The fault to inject; see C(docs/faults.md). For the only manager the default is V(cut).
    choices: [kill, restart, power_loss, pause, cut, packet_loss, slow_disk, clock_step, memory_pressure]
    default: kill
  fault_target:
    description: >-
      The fault's target. V(worker) is the one with the most containers. By default V(leader) for C(leader_loss) and V(worker) for
      C(worker_loss). With this setting, C(cluster_up) gives the sandbox at least 3 managers if the build supports that, and for V(worker) a
      process for each worker.
    choices: [leader, follower, worker]
  fault_after:
    description: >-
      Time from the first create to the fault, by default 30 s for a manager and 60 s for a worker. Under a steady load it counts from the
      start of the step, and is 15 s.
    type: duration
    unit: seconds
    maximum: *month
  fault_seconds:
    description: >-
      How long a fault lasts on each target. For a pause or cut, the default is 90 s for a worker and 45 s for the only manager, because
      Warren marks a node down only after 30 to 40 s.
    type: duration
    unit: seconds
    minimum: 0.1
    maximum: 3600
    default: 20
  fault_count:
    description: Number of followers or workers to hit, one after another.
    type: integer
    minimum: 1
    maximum: 1000
    default: 1
    plugin_options: [modules/fault_target.count]
  fault_together:
    description: Whether a fault may be injected on a host that already has an active fault.
    type: boolean
    default: false
    incidental: true
    plugin_options: [modules/fault.together]
  fault_anyway:
    description: >-
      Whether to inject a fault beside services that no load test created, whose containers it may stop. Also allows a fault that the
      cluster cannot recover from, one that hits the generator's host or another Warren, and a V(clock_step) or V(memory_pressure) on
      hosts that share one machine.
    type: boolean
    default: false
    incidental: true
    plugin_options: [modules/fault.anyway, modules/fault_target.anyway]
  fault_loss:
    description: Percentage of packets that the host loses with fault V(packet_loss).
    type: number
    maximum: 100
    default: 0
    plugin_options: [modules/fault.loss]
  fault_interface:
    description: Network interface for fault V(packet_loss). Defaults to the one that the target's connections to the other nodes use.
  fault_offset:
    description: How far the fault V(clock_step) shifts the host's clock.
    type: duration
    unit: seconds
    minimum: -1000000
    maximum: 315360000
    default: 0
    plugin_options: [modules/fault.offset]
  fault_memory:
    description: Memory in MB that fault V(memory_pressure) allocates.
    type: integer
    maximum: 1000000
    default: 0
    plugin_options: [modules/fault.memory]
  fault_disk_rate:
    description: >-
      Limit in bytes per second that fault V(slow_disk) sets. The limit applies to reads and writes separately. V(0) sets no limit.
    type: integer
    maximum: 1000000000
    default: 0
    plugin_options: [modules/fault.bytes_per_second]
  fault_disk_iops:
    description: Like C(warren_load_fault_disk_rate), in operations per second.
    type: integer
    maximum: 1000000000
    default: 0
    plugin_options: [modules/fault.iops]
  probe_rate:
    description: Outage polls during a fault. Each manager gets this many writes a second, and as many reads and leader lookups.
    type: number
    minimum: 10
    maximum: 1000
    default: 20
    plugin_options: [modules/probe.rate]

Start and end of a run:
  keep:
    description: Whether to keep the services after the run.
    type: boolean
    default: false
    short: keep
    incidental: true
  resume:
    description: >-
      Id of a killed run to continue, with the same playbook and settings.
    short: resume
    incidental: true
  confirm:
    description: Whether to skip confirmation prompts.
    type: boolean
    default: false
    short: confirm
    incidental: true
  image_pull:
    description: >-
      How real workers get the image. With V(by-warren), Warren pulls it for all containers in parallel, which slows the first run on a
      host. With V(before), the run pulls it once beforehand, and ends if that fails.
    choices: [by-warren, before]
    default: by-warren
    incidental: true
  left_containers:
    description: >-
      What to do with the run's containers that Warren leaves on worker hosts. With V(keep) they are counted, and stay until playbook
      C(cleanup).
    choices: [remove, keep]
    default: remove
    incidental: true
  orphans:
    description: >-
      What playbook C(cleanup) does with containers that neither Warren nor a run's journal knows. V(keep) only lists them, and V(remove)
      first confirms with the leader.
    choices: [keep, remove]
    default: keep
    short: orphans
    incidental: true

Simulator and hollow workers:
  costs:
    description: Speed of the simulator. V(ideal) is as fast as possible, and V(measured) imitates Warren.
    choices: [ideal, measured]
    default: ideal
    scope: node
  clock_factor:
    description: Speed-up factor for the timers of the simulator and of hollow workers.
    type: number
    minimum: 0.001
    maximum: 1000
    default: 1
    scope: node
    incidental: true
    plugin_options: [doc_fragments/calls.clock_factor, doc_fragments/_load.clock_factor, modules/await_containers.clock_factor]
  repairs:
    description: >-
      Known defects that the simulator and the hollow workers stop imitating. For a real build, use C(warren_load_fixed). In the simulator,
      V(orphans), V(records), V(placement), V(lost-updates), V(register-crash) and V(rolling-update). In hollow workers, V(reply-size),
      V(stop-reports), V(reconnect) and V(failover).
    type: list
    scope: node
  defects:
    description: Artificial defects to switch on in the simulator, such as V(slow-list=300). The README of the simulator lists them.
    type: list
    scope: node
  heartbeats:
    description: >-
      What hollow workers report in each heartbeat. V(full) reports all containers, as real workers do, and V(changes) reports only what has
      changed.
    choices: [full, changes]
    default: full
    scope: node

For single hosts, in the inventory:
  api_address:
    description: >-
      API address of this manager. Outside the sandbox, it defaults to the host's address with port 8080.
    scope: host
    incidental: true
  raft_address:
    description: Raft address of this manager. Outside the sandbox, it defaults to the host's address with port 7946.
    scope: host
    incidental: true
  http_address:
    description: >-
      Address of this manager's metrics endpoint. Outside the sandbox, it defaults to C(127.0.0.1:9090).
    scope: host
    incidental: true
  log_file:
    description: >-
      Log file of the manager or worker on this host, or C(journal:NAME.service) for a systemd unit. The run counts the errors and warnings
      in this log. Defaults to the file that receives the standard output of the process.
    scope: host
    incidental: true
  node_address:
    description: IP address at which the other Warren nodes reach this host. By default C(ansible_host).
    scope: host
    incidental: true
  host_id:
    description: The id under which this host's SSH key is pinned, because clouds reuse addresses. Their inventories set it.
    scope: host
    incidental: true
