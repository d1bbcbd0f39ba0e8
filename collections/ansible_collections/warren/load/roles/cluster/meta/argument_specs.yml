---
argument_specs:
  main:
    short_description: Check the settings
    description:
      - Fails if a setting is invalid, and warns if one has no effect. The other roles read the same settings.
      - A duration is written as V(90s), V(15m), V(1h30m), V(1.5h) or V(500ms). A duration without a unit has the unit that is named in the setting's
        description.
      - Some settings also have a short name, which works only with C(-e) on the command line.
    options:
      # `make format` writes these options from files/settings.yml.
      warren_load_cluster:
        description: Name of the cluster in messages and directories. Defaults to V(sandbox), or to a name derived from
          the manager's address.
        type: str
      warren_load_sandbox:
        description: Whether the managers run on this machine. The playbooks may then start and stop the managers. Boolean.
        type: bool
      warren_load_endpoint:
        description: API address, C(host:port), of a running cluster, such as that of a manager or a load balancer. All
          calls go there, and the inventory's managers and workers are only read.
        type: str
      warren_load_binary:
        description: The Warren program, as a file on the controller or a URL; see role P(warren.load.binary#role). C({arch})
          is replaced by each host's V(amd64) or V(arm64). Without it, the sandbox runs the simulator. To run the simulator
          in network namespaces, give the value V(simulator).
        type: str
      warren_load_binary_sha256:
        description: SHA-256 of C(warren_load_binary), required for a URL. If the URL contains C({arch}), give a dictionary
          with one checksum for each architecture.
        type: raw
      warren_load_fixed:
        description: The ids of the known defects that the tested build no longer has, such as V(placement); see C(docs/known-defects.md).
          A run that sees one of them fails. It never changes a simulated manager. List, or separated by commas.
        type: raw
      warren_load_worker_kind:
        description: What runs on the hosts in the group C(workers). V(real) needs containerd and runc. V(hollow) runs
          no containers. Can be set for each host. The sandbox and C(inventories/netns) are hollow unless you give V(real).
          With the simulator all workers are hollow. One of V(real), V(hollow).
        type: str
        default: real
      warren_load_external_containerd:
        description: Whether the nodes that the playbooks start use the host's containerd, although the build embeds one.
          Boolean.
        type: raw
        default: false
      warren_load_install_runtime:
        description: Whether to install the distribution's C(containerd) and C(runc) on real workers that lack containerd,
          its shim or runc. By default only on hosts that C(hosts_up) created. They are never uninstalled. Boolean.
        type: raw
      warren_load_missing_workers:
        description: Percentage of the hosts in the group C(workers) that may be unreachable, or fail their installation.
          If more are missing, C(cluster_up) fails and load tests are refused. Number, 0 to 100.
        type: float
        default: 10
      warren_load_access_from:
        description: Further addresses or networks that may reach the managers that the playbooks start on your hosts.
          With V(all), their ports are not restricted. List, or separated by commas.
        type: raw
      warren_load_wipe:
        description: Whether C(cluster_down) deletes the nodes' data and logs, and C(cluster_up) those of an earlier cluster.
          Warren cannot start on old data. It also lets C(cluster_up) and load tests replace a running cluster that has
          another build or other settings. Boolean. Short name C(wipe).
        type: raw
        default: false
      warren_load_managers:
        description: Number of managers, V(1), V(3) or V(5). By default, as many as the inventory lists or the sandbox's
          scale has. A running sandbox keeps its number. A Warren with TLS gets 1 by default, unless C(warren_load_fixed)
          has V(manager-join). Integer, 1 to 100.
        type: raw
      warren_load_workers:
        description: Number of hollow workers, on the generator or divided among the group C(hollow_workers). By default
          0. In the sandbox it is the number of workers of either kind, and depends on the scale. Integer, 0 to 10000.
        type: raw
      warren_load_provider:
        description: 'Where C(hosts_up) creates hosts: V(lima), V(netns), V(aws) or V(hetzner). The inventory sets it.'
        type: str
      warren_load_netns_name:
        description: Name of the network that connects the network namespace hosts. The inventory file sets it.
        type: str
        default: warren
      warren_load_netns_directory:
        description: Folder that stores the state and the files of the network namespace hosts. The inventory file sets
          it.
        type: str
        default: /var/lib/warren-load-netns
      warren_load_wheels:
        description: A folder with the generator's libraries as wheels. See role C(generator).
        type: path
      warren_load_manager_hosts:
        description: Number of manager hosts that the playbook C(hosts_up) creates. The default is 1 if C(warren_load_binary)
          uses TLS, unless C(warren_load_fixed) has V(manager-join). Integer, 1 to 100. Short name C(managers).
        type: raw
        default: 3
      warren_load_worker_hosts:
        description: Number of worker hosts that the playbook C(hosts_up) creates. Integer, 0 to 1000. Short name C(workers).
        type: raw
        default: 2
      warren_load_netns_range:
        description: Unused private network for hosts in network namespaces. The controller gets its last address. V(auto)
          is the first free /16 from 10.213.0.0 on.
        type: str
        default: auto
      warren_load_netns_latency:
        description: Delay of every packet that a namespace sends, so a round trip takes twice as much. Needs netem. Duration
          in milliseconds, 0 to 60000.
        type: raw
        default: 0
      warren_load_netns_loss:
        description: Percentage of outgoing packets that are dropped on each network namespace host. Needs netem in the
          kernel. Number, 0 to 100.
        type: raw
        default: 0
      warren_load_generator_hosts:
        description: Number of generator hosts that C(hosts_up) creates. On Lima it creates none unless this is given.
          In namespaces, V(1) means the controller. Integer, 0 to 100. Short name C(generators).
        type: raw
        default: 1
      warren_load_machine_types:
        description: Machine type of cloud hosts. Give one type for all hosts, or a dictionary with C(managers), C(workers)
          and C(generators). C(docs/clouds.md) has the defaults.
        type: raw
      warren_load_machine_image:
        description: Machine image of cloud hosts. On AWS, give the AMI id. By default the newest Debian 13.
        type: str
      warren_load_machine_disk:
        description: Disk size of AWS hosts in GB. Integer, 8 to 10000.
        type: raw
        default: 20
      warren_load_manager_disk_type:
        description: Volume type of new managers on AWS. V(io2) has faster syncs, and gets 3000 IOPS like V(gp3). One
          of V(gp3), V(io2).
        type: str
        default: gp3
      warren_load_machine_prices:
        description: A dictionary of hourly prices by machine type, to correct the estimate.
        type: dict
      warren_load_spot:
        description: Whether to use AWS spot instances. Boolean.
        type: raw
        default: false
      warren_load_expires_after:
        description: Time after which the cloud hosts of hosts-up.yml expire. AWS hosts then terminate, but Hetzner's
          keep running. Duration in hours, 0.25 to 2400.
        type: raw
        default: 8
      warren_load_owner:
        description: Owner tag of cloud hosts. Defaults to your user name and machine name. All hosts of a cluster must
          have the same owner.
        type: str
      warren_load_answer_deadline:
        description: How long to wait for new hosts to accept SSH connections. Duration in seconds, 1 to 2592000.
        type: raw
        default: 300
      warren_load_zone:
        description: Availability zone of new AWS hosts. Defaults to the zone of the existing hosts, or else to the first
          zone that offers the requested machine types.
        type: str
      warren_load_all_regions:
        description: Whether C(hosts_up), C(hosts_list) and C(hosts_down) also look for hosts in the AWS regions that
          the inventory does not name. They never change anything in those regions. Boolean.
        type: raw
        default: true
      warren_load_ssh_from:
        description: Addresses or networks that may reach cloud hosts by SSH. By default your public address. List, or
          separated by commas.
        type: raw
      warren_load_ssh_public_key:
        description: Public SSH key for cloud hosts. By default the first of C(~/.ssh/id_ed25519.pub), C(id_ecdsa.pub)
          (not on AWS) and C(id_rsa.pub). Logins use the private key next to it, or ssh-agent. Later playbooks remember
          the key that C(hosts_up) used.
        type: str
      warren_load_scale:
        description: Size of the load. V(small) is 50 services of 3 containers, V(medium) 200 of 3, V(large) 1000 of 3,
          and V(massive) 1000 of 10. In that order, the sandbox has 2, 5, 10 or 100 workers. It has 1 manager at V(small)
          and 3 otherwise, if the build supports that. With V(custom), you set the services and replicas, and the sandbox
          has as many nodes as for V(large). One of V(small), V(medium), V(large), V(massive), V(custom). Short name C(scale).
        type: str
        default: small
      warren_load_services:
        description: Number of services to create. The default depends on C(warren_load_scale). Integer, 1 to 100000.
          Short name C(services).
        type: raw
      warren_load_replicas:
        description: Number of containers for each service. The default depends on C(warren_load_scale). Integer, 1 to
          10000. Short name C(replicas).
        type: raw
      warren_load_scenario_file:
        description: The scenario that playbook C(scenario) runs, as the path of a YAML file or the name of a built-in
          scenario. Short name C(scenario_file).
        type: str
      warren_load_services_file:
        description: A YAML file on the controller that lists kinds of services, which the run uses in rotation; see C(docs/scenarios.md).
          Short name C(services_file).
        type: str
      warren_load_image:
        description: Container image of the services. The name must include the registry.
        type: str
        default: registry.k8s.io/pause:3.9
      warren_load_container_memory:
        description: Memory in MB that a real container needs, with its shim. A run is refused if a worker has too little.
          V(0) disables this check. Number, 0 to 1000000.
        type: float
        default: 8
      warren_load_image_archive:
        description: An archive on the controller, from C(docker save), C(podman save) or C(ctr images export). Each real
          worker pulls its images from a local registry, under names such as C(127.0.0.1:5000/nginx:alpine). With only
          one image, you can omit C(warren_load_image).
        type: str
      warren_load_dialect:
        description: Version of Warren's API, V(tasks) as before v1.1 or V(containers) as in v1.6.0. V(auto) detects it.
          The simulated sandbox defaults to V(containers) with one manager at scale V(small), and otherwise to V(tasks).
          One of V(auto), V(tasks), V(containers).
        type: str
        default: auto
      warren_load_tls:
        description: Whether the API uses TLS. A CA file or a client certificate implies V(tls). One of V(auto), V(plaintext),
          V(tls).
        type: str
        default: auto
      warren_load_ca_file:
        description: Path of the cluster's CA certificate on the generator. If no CA is given, each manager's certificate
          is trusted on first use, and pinned.
        type: str
      warren_load_tls_name:
        description: The host name in the certificates of the managers.
        type: str
        default: localhost
      warren_load_client_cert_file:
        description: Path of a client certificate on the generator.
        type: str
      warren_load_client_key_file:
        description: The key of the client certificate.
        type: str
      warren_load_port_base:
        description: First port of the sandbox. Node I(i) uses ten ports, starting at this port plus 10 times I(i). If
          the default ports are in use, the sandbox takes the next free ones. Integer, 1024 to 65486.
        type: raw
        default: 17000
      warren_load_state_dir:
        description: Folder for the files of clusters and runs; C(docs/security.md) has its defaults. Each remote host
          uses a subfolder, because hosts may share a file system. V(~/) is the home of the user that tasks run as.
        type: str
      warren_load_results_dir:
        description: Folder for results. By default C(results) in the checkout's root, or else in the current directory.
        type: str
      warren_load_fail_at:
        description: The run fails if an objective is at this level or at a worse level. So V(acceptable) holds each judged
          objective to its target. An objective without a critical limit fails at V(missed) even if this setting is V(critical).
          One of V(acceptable), V(missed), V(critical).
        type: str
        default: missed
      warren_load_all_targets:
        description: Whether the advisory objectives count towards the verdict. These are the targets that Warren publishes
          outside its load testing guide's table; see C(docs/objectives.md). Boolean.
        type: raw
        default: false
      warren_load_objectives_file:
        description: A file that changes, adds or switches off objectives. See C(docs/objectives.md).
        type: str
      warren_load_create_concurrency:
        description: Number of create calls that may be outstanding at a time. Integer, 1 to 10000.
        type: raw
        default: 1
      warren_load_create_rate:
        description: Planned create calls per second. With V(0), services are created as fast as C(warren_load_create_concurrency)
          allows. Number, 0 to 100000.
        type: raw
        default: 0
      warren_load_create_deadline:
        description: Timeout of the create phase. By default 120 s plus 2 s for each service. The default also allows
          for C(warren_load_create_rate). Duration in seconds, 1 to 2592000.
        type: raw
      warren_load_await_deadline:
        description: How long to wait until all containers run. The default is 300 s or 0.1 s per container, whichever
          is longer. Duration in seconds, 1 to 2592000.
        type: raw
      warren_load_cleanup_deadline:
        description: If Warren removes nothing for this long, the cleanup stops and reports what is left. Duration in
          seconds, 1 to 2592000.
        type: raw
        default: 120
      warren_load_latency_calls:
        description: Number of calls that measure latency. By default 1000 at scale V(small) and 3000 otherwise. Integer,
          1 to 50000000.
        type: raw
      warren_load_latency_seconds:
        description: How long to measure latency. By default 60 s at scale V(small) and 120 s otherwise, divided by C(warren_load_clock_factor).
          In a load test, a p99 cannot pass in less than the default time. Duration in seconds, 1 to 2592000.
        type: raw
      warren_load_latency_rate:
        description: Planned calls per second, or the final rate of V(ramp) and V(steps). Set at most two of rate, calls
          and seconds. C(api_throughput) finds the rate itself. Number, 0.001 to 100000.
        type: raw
      warren_load_latency_arrivals:
        description: How the calls are spaced. V(poisson) is random, as with independent users. V(ramp) raises the rate
          steadily, and V(steps) in five steps. With a rising rate, latency is reported for each rate but not judged,
          because the limits assume a constant rate. One of V(poisson), V(constant), V(ramp), V(steps).
        type: raw
        default: poisson
      warren_load_latency_warm_up:
        description: How long to send calls before the measurement starts. V(0) disables the warm-up. The default is 2
          s or 5 % of the measurement's duration, whichever is shorter. Duration in seconds, 0 to 3600.
        type: raw
      warren_load_latency_methods:
        description: RPCs to call, by their names since Warren v1.1, with weights as in V(ListServices:8,GetService:1,UpdateService:1).
          Reads are V(GetClusterInfo), V(GetService), V(ListContainers), V(ListNodes), V(ListSecrets), V(ListServices)
          and V(ListVolumes). The writes V(UpdateService), to the current replica count, and V(DeleteSecret), of a secret
          that does not exist, cost one Raft commit and change nothing. List, or separated by commas.
        type: raw
        default: ListServices
      warren_load_latency_concurrency:
        description: Number of callers in a closed loop, whose latency is reported but not judged. With V(0), calls are
          sent at planned times. Integer, 0 to 10000.
        type: raw
        default: 0
      warren_load_give_up:
        description: Whether to stop measuring latency once a fifth of the calls have failed, and to skip the steps that
          a certain miss would spoil. More of either could not change the verdict. Boolean.
        type: raw
        default: true
      warren_load_probe_services:
        description: Number of extra services that sample scheduler latency and creation rate while latency is measured.
          By default one for every 3 s, up to 40. Integer, 0 to 1000.
        type: raw
      warren_load_seed:
        description: Random seed for the times of the calls and the canaries' writes, by default new for each run. The
          results record it. Integer, 0 to 4294967295.
        type: raw
      warren_load_follow_unlisted:
        description: Whether to send the load to a leader that is neither in the inventory nor in C(warren_load_endpoint).
          Its certificate is trusted only if first seen before the load starts. Boolean.
        type: raw
        default: false
      warren_load_allow_foreign:
        description: Whether to put load on a cluster that has services that no load test created. A fault also needs
          C(warren_load_fault_anyway). Boolean.
        type: raw
        default: false
      warren_load_profile:
        description: Whether to take profiles of every manager and worker before, during and after the load. The simulator
          has no profiles. Boolean. Short name C(profile).
        type: raw
        default: false
      warren_load_profile_seconds:
        description: Length of CPU profiles. Duration in seconds, 1 to 3600.
        type: raw
        default: 30
      warren_load_profile_interval:
        description: Time between heap and goroutine profiles during a load. The first three intervals are at most 4,
          8 and 16 s. The interval doubles after every ten profiles. V(0) disables these profiles. Duration in seconds,
          0 to 2592000.
        type: raw
        default: 30
      warren_load_memory_profile_rate:
        description: Bytes per heap sample in the nodes that the playbooks start. V(0) keeps Go's 512 KB. Smaller values
          find smaller leaks but cost CPU; see C(docs/profiles.md). Integer, 0 to 1000000000.
        type: raw
        default: 0
      warren_load_scale_to:
        description: Replica count of each service after a C(scale) step. Give a number, V(double) for twice the current
          count, or V(initial) for the count at creation.
        type: str
        default: double
      warren_load_update_image:
        description: Image that a rolling update deploys. The name must include the registry. By default an image from
          the image archive gets a new tag, as does any image in a sandbox with only hollow workers. Other services are
          redeployed with their current image.
        type: str
      warren_load_capacity_dimension:
        description: The quantity that the playbook C(capacity) increases to find the cluster's limit. One of V(services),
          V(replicas), V(nodes), V(rate). Short name C(dimension).
        type: str
        default: services
      warren_load_capacity_budget:
        description: Time limit of the search. Duration in seconds, 1 to 2592000. Short name C(budget).
        type: raw
        default: 1800
      warren_load_capacity_start:
        description: The first size that the search tries; see C(docs/capacity.md) for the defaults. Integer, 1 to 100000.
        type: raw
      warren_load_capacity_max:
        description: The largest size that the search tries. Integer, 1 to 100000.
        type: raw
      warren_load_capacity_predict:
        description: A size for which the report estimates a manager's memory and CPU. Integer, 1 to 1000000000. Short
          name C(predict).
        type: raw
      warren_load_hold:
        description: How long the playbook C(soak) holds the load. Duration in seconds, 1 to 2592000. Short name C(hold).
        type: raw
        default: 3600
      warren_load_churn:
        description: Percentage of services that the playbook C(soak) replaces every C(warren_load_churn_interval). Number,
          0 to 100. Short name C(churn).
        type: raw
        default: 0
      warren_load_churn_interval:
        description: Time from the start of one churn cycle to the start of the next. Duration in seconds, 1 to 2592000.
        type: raw
        default: 60
      warren_load_churn_purge:
        description: Whether churn also removes the container records that Warren keeps for deleted services. Otherwise
          the records accumulate, and workers keep running those containers. Boolean.
        type: raw
        default: true
      warren_load_settle:
        description: How long C(leak_detection) waits after its deletes, as the total for all rounds. Duration in seconds,
          1 to 2592000. Short name C(settle).
        type: raw
        default: 1800
      warren_load_rounds:
        description: How many times the playbook C(leak_detection) creates and deletes its services. Integer, 1 to 1000.
          Short name C(rounds).
        type: raw
        default: 6
      warren_load_fault:
        description: The fault to inject; see C(docs/faults.md). For the only manager the default is V(cut). One of V(kill),
          V(restart), V(power_loss), V(pause), V(cut), V(packet_loss), V(slow_disk), V(clock_step), V(memory_pressure).
        type: str
        default: kill
      warren_load_fault_target:
        description: The fault's target. V(worker) is the one with the most containers. By default V(leader) for C(leader_loss)
          and V(worker) for C(worker_loss). With this setting, C(cluster_up) gives the sandbox at least 3 managers if
          the build supports that, and for V(worker) a process for each worker. One of V(leader), V(follower), V(worker).
        type: str
      warren_load_fault_after:
        description: Time from the first create to the fault, by default 30 s for a manager and 60 s for a worker. Under
          a steady load it counts from the start of the step, and is 15 s. Duration in seconds, 0 to 2592000.
        type: raw
      warren_load_fault_seconds:
        description: How long a fault lasts on each target. For a pause or cut, the default is 90 s for a worker and 45
          s for the only manager, because Warren marks a node down only after 30 to 40 s. Duration in seconds, 0.1 to
          3600.
        type: raw
        default: 20
      warren_load_fault_count:
        description: Number of followers or workers to hit, one after another. Integer, 1 to 1000.
        type: raw
        default: 1
      warren_load_fault_together:
        description: Whether a fault may be injected on a host that already has an active fault. Boolean.
        type: raw
        default: false
      warren_load_fault_anyway:
        description: Whether to inject a fault beside services that no load test created, whose containers it may stop.
          Also allows a fault that the cluster cannot recover from, one that hits the generator's host or another Warren,
          and a V(clock_step) or V(memory_pressure) on hosts that share one machine. Boolean.
        type: raw
        default: false
      warren_load_fault_loss:
        description: Percentage of packets that the host loses with fault V(packet_loss). Number, 0 to 100.
        type: raw
        default: 0
      warren_load_fault_interface:
        description: Network interface for fault V(packet_loss). Defaults to the one that the target's connections to
          the other nodes use.
        type: str
      warren_load_fault_offset:
        description: How far the fault V(clock_step) shifts the host's clock. Duration in seconds, -1000000 to 315360000.
        type: raw
        default: 0
      warren_load_fault_memory:
        description: Memory in MB that fault V(memory_pressure) allocates. Integer, 0 to 1000000.
        type: raw
        default: 0
      warren_load_fault_disk_rate:
        description: Limit in bytes per second that fault V(slow_disk) sets. The limit applies to reads and writes separately.
          V(0) sets no limit. Integer, 0 to 1000000000.
        type: raw
        default: 0
      warren_load_fault_disk_iops:
        description: Like C(warren_load_fault_disk_rate), in operations per second. Integer, 0 to 1000000000.
        type: raw
        default: 0
      warren_load_probe_rate:
        description: Outage polls during a fault. Each manager gets this many writes a second, and as many reads and leader
          lookups. Number, 10 to 1000.
        type: raw
        default: 20
      warren_load_keep:
        description: Whether to keep the services after the run. Boolean. Short name C(keep).
        type: raw
        default: false
      warren_load_resume:
        description: Id of a killed run to continue, with the same playbook and settings. Short name C(resume).
        type: str
      warren_load_confirm:
        description: Whether to skip confirmation prompts. Boolean. Short name C(confirm).
        type: raw
        default: false
      warren_load_image_pull:
        description: How real workers get the image. With V(by-warren), Warren pulls it for all containers in parallel,
          which slows the first run on a host. With V(before), the run pulls it once beforehand, and ends if that fails.
          One of V(by-warren), V(before).
        type: str
        default: by-warren
      warren_load_left_containers:
        description: What to do with the run's containers that Warren leaves on worker hosts. With V(keep) they are counted,
          and stay until playbook C(cleanup). One of V(remove), V(keep).
        type: str
        default: remove
      warren_load_orphans:
        description: What playbook C(cleanup) does with containers that neither Warren nor a run's journal knows. V(keep)
          only lists them, and V(remove) first confirms with the leader. One of V(keep), V(remove). Short name C(orphans).
        type: str
        default: keep
      warren_load_costs:
        description: Speed of the simulator. V(ideal) is as fast as possible, and V(measured) imitates Warren. One of
          V(ideal), V(measured).
        type: str
        default: ideal
      warren_load_clock_factor:
        description: Speed-up factor for the timers of the simulator and of hollow workers. Number, 0.001 to 1000.
        type: raw
        default: 1
      warren_load_repairs:
        description: Known defects that the simulator and the hollow workers stop imitating. For a real build, use C(warren_load_fixed).
          In the simulator, V(orphans), V(records), V(placement), V(lost-updates), V(register-crash) and V(rolling-update).
          In hollow workers, V(reply-size), V(stop-reports), V(reconnect) and V(failover). List, or separated by commas.
        type: raw
      warren_load_defects:
        description: Artificial defects to switch on in the simulator, such as V(slow-list=300). The README of the simulator
          lists them. List, or separated by commas.
        type: raw
      warren_load_heartbeats:
        description: What hollow workers report in each heartbeat. V(full) reports all containers, as real workers do,
          and V(changes) reports only what has changed. One of V(full), V(changes).
        type: str
        default: full
      warren_load_api_address:
        description: API address of this manager. Outside the sandbox, it defaults to the host's address with port 8080.
        type: str
      warren_load_raft_address:
        description: Raft address of this manager. Outside the sandbox, it defaults to the host's address with port 7946.
        type: str
      warren_load_http_address:
        description: Address of this manager's metrics endpoint. Outside the sandbox, it defaults to C(127.0.0.1:9090).
        type: str
      warren_load_log_file:
        description: Log file of the manager or worker on this host, or C(journal:NAME.service) for a systemd unit. The
          run counts the errors and warnings in this log. Defaults to the file that receives the standard output of the
          process.
        type: str
      warren_load_node_address:
        description: IP address at which the other Warren nodes reach this host. By default C(ansible_host).
        type: str
      warren_load_host_id:
        description: The id under which this host's SSH key is pinned, because clouds reuse addresses. Their inventories
          set it.
        type: str
      # end
  status:
    short_description: Print tables of managers, leader, nodes and containers
    description:
      - Prints two tables. The table of managers shows the leader, and each manager's memory and version. The table of
        nodes shows each node's role, status, heartbeat age, memory and containers by state.
    options: {}
  diagnose:
    short_description: Diagnose the problems of the cluster
    description:
      - Runs the checks of module M(warren.load.diagnose) on the inspected hosts, and fails if it finds a problem.
    options: {}
  claims:
    short_description: Look for runs in progress
    description:
      - Reads the cluster's claims. A claim is a service that a run creates to mark the cluster as under test. C(cluster_claimed.in_use) is set while a run is
        in progress.
    options: {}
  manager_lock:
    short_description: Take or release the lock on the first manager
    description:
      - Takes or releases the lock on the first manager. The options C(state), C(run_id), C(expiry) and C(force) come from the dictionary
        C(cluster_locking).
      - Fails if another run holds the lock, unless C(cluster_locking.refuse) is false.
    options: {}
  provider:
    short_description: Check the settings for creating hosts
    description:
      - Fails if a setting is invalid, or if the inventory does not set O(main:warren_load_provider).
    options: {}
  confirmed:
    short_description: Confirm a removal
    description:
      - Asks for confirmation before something is removed. If there is no terminal to ask on, the answer is assumed to
        be no.
    options:
      cluster_question:
        description: The texts of the confirmation prompt.
        type: dict
        required: true
        options:
          what:
            description: A sentence that says what will happen.
            type: str
            required: true
          ask:
            description: The question, without its question mark, such as C(Remove them).
            type: str
            required: true
          kept:
            description: The message if the answer is no, such as C(Nothing was removed).
            type: str
            required: true
