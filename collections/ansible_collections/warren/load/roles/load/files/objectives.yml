---
# The built-in objectives by which a run is judged.
# The first nine rows and their limits come from the table "Performance Targets" in Warren's load testing guide.
# The other rows are the guide's "Key Metrics", and further checks that a trustworthy test needs.
# To change, add or disable rows, put only the differences in your own file (warren_load_objectives_file): see docs/objectives.md.
# The keys of a row are explained in plugins/module_utils/objectives/rows.py.
# Reword `sentence` freely, but never `junit_name`: CI servers track test cases by it.

- id: manager-memory
  label: Manager memory
  sentence: The resident memory of every manager stays within its target through the whole run.
  junit_name: The resident memory of every manager stays within its target through the whole run.
  source: "load testing guide, Performance Targets: Manager Memory; Test Scales: < 512 MB at large"
  statistic: max
  path: resources.manager_rss_max
  unit: MB
  direction: below
  limits: {target: 256, acceptable: 512, critical: 512}
  scales:
    large: {target: 512}
    massive: {target: 512}
  timed: false
  promised: resources.interrupted
  if_missing: not every manager's process could be sampled
  advice:
    - "Capture a heap profile: go tool pprof http://127.0.0.1:9090/debug/pprof/heap on the manager."
    - Look for memory leaks (continuously growing allocations), and for excessive caching or buffering.
    - "Profile allocations: go tool pprof -alloc_space heap.prof"
    - Check for container records of deleted services; v1.6.0 keeps them, so a manager that saw many runs is larger.

- id: worker-memory
  label: Worker memory
  sentence: The resident memory of every worker, without its containers, stays within its target through the whole run.
  junit_name: The resident memory of every worker, without its containers, stays within its target through the whole run.
  source: "load testing guide, Performance Targets: Worker Memory"
  statistic: max
  path: resources.worker_rss_max
  unit: MB
  direction: below
  limits: {target: 128, acceptable: 256, critical: 256}
  timed: false
  marks: [hollow]
  not_judged_with:
    hollow: hollow workers are not Warren's program
  promised: resources.interrupted
  if_missing: no worker's process was sampled
  advice:
    - "Capture a heap profile: go tool pprof http://127.0.0.1:6060/debug/pprof/heap on the worker (needs --enable-pprof)."
    - Check for container status polling overhead.
    - Verify that the containerd client is not leaking connections.

- id: api-latency-p50
  label: API latency p50
  sentence: Half of all calls are answered within the limit, counted from their planned send time.
  junit_name: Half of all calls are answered fast, counted from the moment they were due.
  source: "load testing guide, Performance Targets: API Latency (p50)"
  statistic: p50
  each: read
  path: latency.response_time.p50
  best: latency.server_time.p50 || latency.service_time.p50
  unit: ms
  direction: below
  scenarios: [load, api-throughput, soak, capacity]
  limits: {target: 50, acceptable: 100, critical: 200}
  promised: "latency.rate_planned || (throughput && !latency)"
  if_missing: no response time was measured in an open loop
  advice: &latency
    - Profile the manager's CPU (likely scheduler or reconciler overhead).
    - Check if database reads are slow (BoltDB).
    - Verify the network latency to the manager.
    - Check whether reads wait for the scheduler; in v1.6.0 it scans every container once per service, every 5 s on every manager.

- id: api-latency-p99
  label: API latency p99
  sentence: Nearly all calls are answered within the limit, counted from their planned send time.
  junit_name: Nearly all calls are answered fast, counted from the moment they were due.
  source: "load testing guide, Performance Targets: API Latency (p99)"
  statistic: p99
  each: read
  path: latency.response_time.p99
  best: latency.server_time.p99 || latency.service_time.p99
  unit: ms
  direction: below
  scenarios: [load, api-throughput, soak, capacity]
  limits: {target: 200, acceptable: 500, critical: 1000}
  promised: latency.window.enough
  if_missing: no response time was measured in an open loop
  advice: *latency

- id: write-latency-p50
  label: Write latency p50
  sentence: Half of all writes are committed within the limit, counted from their planned send time.
  junit_name: Half of all writes are committed fast, counted from the moment they were due.
  source: "performance benchmarking guide: service update p50 500 ms"
  statistic: p50
  each: write
  path: latency.response_time.p50
  best: latency.server_time.p50
  unit: ms
  direction: below
  scenarios: [load, api-throughput, soak, capacity]
  limits: {target: 500}
  samples: writes
  promised: "latency.rate_planned || (throughput && !latency)"
  if_missing: no response time was measured in an open loop
  advice: &write
    - A write is one Raft commit, which takes one fsync on a majority of managers; check their disks and the network between them.
    - In v1.6.0 heartbeats commit once for every container, and share the leader with all other writes.

- id: write-latency-p99
  label: Write latency p99
  sentence: Nearly all writes are committed within the limit, counted from their planned send time.
  junit_name: Nearly all writes are committed fast, counted from the moment they were due.
  source: "performance benchmarking guide: service update p99 2 s"
  statistic: p99
  each: write
  path: latency.response_time.p99
  best: latency.server_time.p99
  unit: ms
  direction: below
  scenarios: [load, api-throughput, soak, capacity]
  limits: {target: 2000}
  samples: writes
  promised: latency.window.enough
  if_missing: no response time was measured in an open loop
  advice: *write

- id: service-creation
  label: Service creation
  sentence: Services are created fast enough.
  junit_name: Services are created fast enough.
  source: "load testing guide, Performance Targets: Service Creation; Key Metrics: > 1/s small, > 0.5/s large"
  statistic: rate
  # overall_rate is the lower of the creation rates of the load and of the probe services. It is missing if there are no probe services.
  path: create.overall_rate || create.rate
  best: create.overall_server_rate || create.server_rate
  unit: 1/s
  direction: above
  scenarios: [load, api-throughput, scheduler-burst, soak, leak-detection]
  limits: {target: 1, acceptable: 0.5, critical: 0.5}
  samples: creates
  scales:
    large: {target: 0.5}
    massive: {target: 0.5}
  promised: create
  if_missing: no service was created
  advice:
    - Check the API latency and profile the manager's CPU usage.
    - Check the Raft commit latency (a create is one commit, and a commit is one fsync on a majority of managers).
    - Verify the network between the manager nodes.

- id: scheduler-latency
  label: Scheduler latency
  sentence: Containers are assigned to nodes soon after their service was created.
  junit_name: Containers are assigned to nodes soon after their service was created.
  source: "load testing guide, Performance Targets: Scheduler Latency; p99 of the leader's own stamps"
  statistic: p99
  path: await.overall_scheduling_latency.p99 || await.scheduling_latency.p99
  unit: s
  direction: below
  scenarios: [load, api-throughput, scheduler-burst, soak, leak-detection, capacity]
  limits: {target: 5, acceptable: 10, critical: 30}
  # The value is exact, because every container of the run is counted and both timestamps come from the leader's clock.
  exact: true
  timed: false
  samples: containers
  promised: await
  if_missing: no container was scheduled
  advice:
    - A container waits up to one period of the scheduler (5 s in v1.6.0); the findings give the period if it was measured.
    - In v1.6.0 the scheduler scans every container once per service (services x containers decodes per tick), and drops missed ticks.
    - Check whether the scheduler's commits wait behind heartbeats, which in v1.6.0 commit once for every container.

- id: schedule-p95
  label: Scheduling p95
  sentence: Nearly all containers of a burst are assigned to a node within one tick of the scheduler.
  junit_name: Nearly all containers of a burst are assigned to a node within one tick of the scheduler.
  source: "performance benchmarking guide: task schedule p95 5 s; deployment checklist: scheduling p95 < 5 s"
  statistic: p95
  path: await.scheduling_latency.p95
  unit: s
  direction: below
  scenarios: [scheduler-burst]
  limits: {target: 5, acceptable: 10, critical: 30}
  exact: true
  timed: false
  samples: containers
  promised: await
  if_missing: no container was scheduled
  advice: &burst
    - Check the ticks in the report's Scheduler Burst section; in v1.6.0 a tick that exceeds the 5 s period causes later ticks to be dropped.
    - In v1.6.0 the scheduler scans every container once for every service, and commits each new record separately.

- id: schedule-rate
  label: Scheduling rate
  sentence: The scheduler places the containers of a burst fast enough.
  junit_name: The scheduler places the containers of a burst fast enough.
  source: "performance benchmarking guide, throughput: > 300 schedules a minute"
  statistic: rate
  path: await.scheduler.rate
  unit: 1/min
  direction: above
  scenarios: [scheduler-burst]
  limits: {target: 300}
  exact: true
  timed: false
  samples: containers
  promised: await
  if_missing: no container was scheduled
  advice: *burst

- id: create-p99
  label: Create p99
  sentence: Concurrent creates are acknowledged quickly.
  junit_name: Creates that come all at once are acknowledged soon.
  source: "performance benchmarking guide: service create p99 2 s; monitoring guide: create < 2 s at p99"
  statistic: p99
  path: create.service_time.p99
  unit: s
  direction: below
  scenarios: [scheduler-burst]
  limits: {target: 2}
  exact: true
  samples: creates
  promised: create
  if_missing: no service was created
  advice:
    - Each create is one commit; concurrent commits share an fsync, so this value reveals a slow disk on the leader.

- id: start-p99
  label: Create to running p99
  sentence: The containers of a burst run soon after their service was created.
  junit_name: The containers of a burst run soon after their service was created.
  source: "performance benchmarking guide: task start p99 15 s"
  statistic: p99
  path: await.create_to_running.p99
  unit: s
  direction: below
  scenarios: [scheduler-burst]
  limits: {target: 15}
  exact: true
  samples: containers
  marks: [hollow]
  promised: await
  if_missing: no container was awaited
  advice:
    - In v1.6.0 scheduling takes up to 5 s, the worker's poll up to 3 s, its heartbeat up to 5 s; the rest is the image pull and container start.
    - Check for slow heartbeats of nodes with many containers; v1.6.0 commits once per container.

- id: cluster-size
  label: Cluster size
  sentence: The cluster supports enough nodes.
  junit_name: The cluster carries enough nodes.
  source: "load testing guide, Performance Targets: Cluster Size"
  statistic: count
  path: "[@][?await.settled].await.nodes_ready | [0]"
  unit: nodes
  direction: above
  scenarios: [load, api-throughput, soak]
  inclusive: true
  limits: {target: 100, acceptable: 50, critical: 10}
  size: true
  timed: false
  marks: [hollow]
  if_missing: not every container of the run ran
  advice: &size
    - In v1.6.0 a node with many containers misses the 5 s deadline of its heartbeat, which commits once for every container.
    - Check how the containers are spread; v1.6.0 puts all replicas of one scheduler tick on the node with the smallest id.

- id: services-per-cluster
  label: Services per cluster
  sentence: The cluster supports enough services.
  junit_name: The cluster carries enough services.
  source: "load testing guide, Performance Targets: Services per Cluster"
  statistic: count
  path: "[@][?await.settled].create.created | [0]"
  unit: services
  direction: above
  scenarios: [load, api-throughput, soak]
  inclusive: true
  limits: {target: 1000, acceptable: 500, critical: 100}
  size: true
  timed: false
  marks: [hollow]
  if_missing: not every container of the run ran
  advice: *size

- id: containers-per-cluster
  label: Containers per cluster
  sentence: The cluster supports enough containers.
  junit_name: The cluster carries enough containers.
  source: "load testing guide, Performance Targets: Tasks per Cluster"
  statistic: count
  path: "[@][?await.settled].await.running | [0]"
  unit: containers
  direction: above
  scenarios: [load, api-throughput, soak]
  inclusive: true
  limits: {target: 10000, acceptable: 5000, critical: 1000}
  size: true
  timed: false
  marks: [hollow]
  if_missing: not every container of the run ran
  advice: *size

- id: capacity-found
  label: Largest size held
  sentence: The search finds a size that the cluster holds.
  junit_name: The search finds a size that the cluster holds.
  source: "load testing guide, purposes: scale limits"
  statistic: count
  path: capacity.holds
  unit: "1"
  direction: above
  scenarios: [capacity]
  inclusive: true
  limits: {target: 1}
  timed: false
  marks: [hollow]
  promised: capacity
  if_missing: no size held, and Warren was not the cause
  advice: &capacity
    - The section Capacity names the cause. Look at the charts against size in report.html.
    - To find the code, run load-custom.yml at the size that failed, with -e profile=true.

- id: capacity-nodes
  label: Cluster size
  sentence: The search finds that the cluster carries enough nodes.
  junit_name: The search finds that the cluster carries enough nodes.
  source: "load testing guide, Performance Targets: Cluster Size"
  statistic: count
  path: capacity.nodes
  unit: nodes
  direction: above
  scenarios: [capacity]
  inclusive: true
  limits: {target: 100, acceptable: 50, critical: 10}
  timed: false
  marks: [hollow]
  if_missing: no size held
  advice: *capacity

- id: capacity-services
  label: Services per cluster
  sentence: The search finds that the cluster carries enough services.
  junit_name: The search finds that the cluster carries enough services.
  source: "load testing guide, Performance Targets: Services per Cluster"
  statistic: count
  path: capacity.services
  unit: services
  direction: above
  scenarios: [capacity]
  inclusive: true
  limits: {target: 1000, acceptable: 500, critical: 100}
  timed: false
  marks: [hollow]
  if_missing: no size held
  advice: *capacity

- id: capacity-containers
  label: Containers per cluster
  sentence: The search finds that the cluster carries enough containers.
  junit_name: The search finds that the cluster carries enough containers.
  source: "load testing guide, Performance Targets: Tasks per Cluster"
  statistic: count
  path: capacity.containers
  unit: containers
  direction: above
  scenarios: [capacity]
  inclusive: true
  limits: {target: 10000, acceptable: 5000, critical: 1000}
  timed: false
  marks: [hollow]
  if_missing: no size held
  advice: *capacity

# The reads cover the whole creation period, however short, so these objectives are judged by their value without a confidence interval.
- id: reads-during-create-p50
  label: Reads in create p50
  sentence: Half of the reads are answered fast while services are created.
  junit_name: Half of the reads are answered fast while services are created.
  source: "load testing guide, Performance Targets: API Latency (p50), under load"
  statistic: p50
  path: create.reads.response_time.p50
  best: create.reads.server_time.p50
  unit: ms
  direction: below
  scenarios: [load, api-throughput, scheduler-burst, soak, leak-detection]
  limits: {target: 50, acceptable: 100, critical: 200}
  exact: true
  samples: reads
  promised: "create && contains(keys(create), 'reads')"
  if_missing: no read was timed while services were created
  advice: &beside
    - Check whether the write holds a lock that ListServices needs. The manager's mutex or block profile shows that.
    - In report.html, see whether the slow reads coincide with slow creates or deletes.

- id: reads-during-create-p99
  label: Reads in create p99
  sentence: Nearly all reads are answered fast while services are created.
  junit_name: Nearly all reads are answered fast while services are created.
  source: "load testing guide, Performance Targets: API Latency (p99), under load"
  statistic: p99
  path: create.reads.response_time.p99
  best: create.reads.server_time.p99
  unit: ms
  direction: below
  scenarios: [load, api-throughput, scheduler-burst, soak, leak-detection]
  limits: {target: 200, acceptable: 500, critical: 1000}
  exact: true
  samples: reads
  promised: "create && contains(keys(create), 'reads')"
  if_missing: no read was timed while services were created
  advice: *beside

- id: reads-during-delete-p50
  label: Reads in delete p50
  sentence: Half of the reads are answered fast while services are deleted.
  junit_name: Half of the reads are answered fast while services are deleted.
  source: "load testing guide, Performance Targets: API Latency (p50), under load"
  statistic: p50
  path: "max_by([settle, cleanup][].reads.response_time.p50, &value)"
  best: "max_by([settle, cleanup][].reads.server_time.p50, &value)"
  unit: ms
  direction: below
  scenarios: [load, api-throughput, scheduler-burst, soak, leak-detection]
  limits: {target: 50, acceptable: 100, critical: 200}
  exact: true
  samples: reads
  promised: "[settle, cleanup][?delete_time.max.n > `0`]"
  if_missing: no read was timed while services were deleted
  advice: *beside

- id: reads-during-delete-p99
  label: Reads in delete p99
  sentence: Nearly all reads are answered fast while services are deleted.
  junit_name: Nearly all reads are answered fast while services are deleted.
  source: "load testing guide, Performance Targets: API Latency (p99), under load"
  statistic: p99
  path: "max_by([settle, cleanup][].reads.response_time.p99, &value)"
  best: "max_by([settle, cleanup][].reads.server_time.p99, &value)"
  unit: ms
  direction: below
  scenarios: [load, api-throughput, scheduler-burst, soak, leak-detection]
  limits: {target: 200, acceptable: 500, critical: 1000}
  exact: true
  samples: reads
  promised: "[settle, cleanup][?delete_time.max.n > `0`]"
  if_missing: no read was timed while services were deleted
  advice: *beside

- id: failed-creations
  label: Failed creations
  sentence: No service creation fails.
  junit_name: No service creation fails.
  source: "load testing guide, Key Metrics: Failed Creations"
  statistic: count
  path: "sum([create.failed, create.ambiguous, create.probes_failed || `0`])"
  unit: creations
  direction: equal
  limits: {target: 0}
  timed: false
  scenarios: [load, api-throughput, scheduler-burst, soak, leak-detection]
  promised: create
  if_missing: no service was created
  advice:
    - Check the managers' logs for errors, and verify that Raft consensus is healthy.
    - Check the disk space (BoltDB writes).
    - Verify API authentication and authorization.

- id: list-average
  label: List average
  sentence: A list of all services is answered fast on average.
  junit_name: A list of all services is answered fast on average.
  source: "load testing guide, Key Metrics: API Latency"
  statistic: mean
  path: "latency.methods[?method == 'ListServices'].response_time.mean | [0]"
  best: "latency.methods[?method == 'ListServices'].server_time.mean | [0]"
  unit: ms
  direction: below
  scenarios: [load, api-throughput, soak]
  limits: {target: 100}
  exact: true
  promised: "latency.rate_planned && latency.mix.ListServices"
  if_missing: the latency of ListServices was not measured in an open loop
  advice: *latency

- id: calls-answered
  label: Calls answered
  sentence: Every planned call is sent and answered; latency figures include only answered calls.
  junit_name: Every planned call is sent and answered; a latency counts only those that were.
  source: "load testing guide, Overview: Cluster stability; without it, errors and unsent calls would hide behind percentiles"
  statistic: count
  path: latency.ok
  best: sum([latency.ok, latency.withheld])
  unit: calls
  direction: equal
  scenarios: [load, api-throughput, soak, capacity]
  limits: {target: latency.calls}
  timed: false
  promised: "latency || throughput"
  if_missing: no latency was measured
  advice:
    - The errors are counted by their text in results.json (measurements.latency.errors).
    - Unsent calls mean that too many were outstanding; the server is far behind the planned rate.

- id: wrong-replies
  label: Wrong replies
  sentence: Replies list every acknowledged service exactly once, with the correct fields, and no deleted service.
  junit_name: Replies hold what was acknowledged.
  source: "load testing guide, Overview: Cluster stability; without it, an empty list would count as a fast answer"
  statistic: count
  path: replies.wrong
  unit: calls
  direction: equal
  limits: {target: 0}
  timed: false
  promised: "replies.answered > `0`"
  if_missing: no timed call was answered
  advice:
    - results.json has an example of each kind (measurements.replies.examples). Look for a cache, a swallowed error or a race in that RPC.
    - If somebody else changed or deleted the run's services meanwhile, run again on a cluster of your own.

- id: calls-refused
  label: Refused calls
  sentence: Every RPC that the run or its hollow workers call works. Each read RPC is called at least three times.
  junit_name: No RPC refuses a valid call.
  source: "an invariant of every run: a valid request gets an answer"
  statistic: count
  path: rpcs.refused
  unit: calls
  direction: equal
  limits: {target: 0}
  timed: false
  if_missing: no call was counted
  advice:
    - The table All Calls in the report has the counts of each RPC.

- id: writes-applied
  label: Writes without effect
  sentence: Every acknowledged create and delete takes effect.
  junit_name: Every acknowledged create and delete takes effect.
  source: "an invariant of every run: a write is acknowledged only once it is committed"
  statistic: count
  path: invariants.writes_lost
  unit: services
  direction: equal
  limits: {target: 0}
  timed: false
  promised: invariants.unreadable
  if_missing: the services were not checked at the end of the run
  advice:
    - samples/journal.jsonl says when each write was sent and acknowledged.
    - If somebody else deleted the run's services meanwhile, run again on a cluster of your own.

- id: containers-running
  label: Containers running
  sentence: Every requested container starts before the deadline, and keeps running until its service is deleted, except during a fault.
  junit_name: Every container that was asked for runs before the deadline, and goes on running until its service is deleted, except during a fault.
  source: "load testing guide, Overview: Cluster stability; Troubleshooting: Services created but tasks not scheduled"
  statistic: count
  # Prefer the count of containers found on the hosts. If the hosts cannot be queried, use Warren's count, and say so in the result.
  path: containers.running || invariants.containers_running || await.running
  unit: containers
  direction: equal
  limits: {target: await.expected || recovery.expected}
  timed: false
  marks: [hollow]
  promised: "(await && !recovery && !containers.hosts) || containers.unreadable || (containers.hosts && resources.interrupted)"
  if_missing: no container was awaited or watched
  advice:
    - "Check the nodes (warren node list): workers may be down, not registered, or out of resources."
    - Check the scheduler in the leader's log.
    - In v1.6.0 image names must be fully qualified (docker.io/library/nginx:alpine), or every pull fails and is retried forever.
    - In v1.6.0 workers do not follow the leader; after a change of leader their nodes go down within 40 s.

- id: containers-stable
  label: Replaced or extra
  sentence: Each service has exactly its replicas, and they stay the same containers, except where the run itself changes them.
  junit_name: Each service keeps exactly its containers.
  source: "an invariant of every run: a healthy container needs no replacement"
  statistic: count
  path: invariants.containers_changed
  unit: containers
  direction: equal
  limits: {target: 0}
  timed: false
  marks: [hollow]
  promised: invariants.unreadable
  if_missing: no container was seen
  advice:
    - The events containers and records in samples/journal.jsonl say when each container appeared and ended.

- id: containers-died
  label: Containers that died
  sentence: No container ends before its service is deleted, unless an injected fault ends it.
  junit_name: No container ends before its service is deleted, other than by a fault of the run.
  source: "load testing guide, Overview: Cluster stability; what containerd on the workers' hosts saw, or Warren's records"
  statistic: count
  path: containers.died
  unit: containers
  direction: equal
  limits: {target: 0}
  timed: false
  not_judged_with:
    hollow: hollow workers run no containers
  promised: "containers.unreadable || (containers.hosts && resources.interrupted)"
  if_missing: "neither the workers' hosts nor Warren's records provided data"
  advice:
    - The findings say where the containers died, with which exit code, and how old they were.
    - "An exit code of 137 is SIGKILL: look for the kernel's out-of-memory killer in the log of the host."
    - Warren v1.6.0 ignores a service's command, so the image's default command must keep running.

- id: containerd-answers
  label: Silent containerd
  sentence: containerd responds on every worker's host throughout the run.
  junit_name: On the host of every worker containerd answers through the whole run.
  source: "Warren's workers go on without containerd, and go on reporting what it ran"
  statistic: count
  path: containers.silent_hosts
  unit: nodes
  direction: equal
  limits: {target: 0}
  timed: false
  not_judged_with:
    hollow: hollow workers need no containerd
  promised: "containers.unreadable || (containers.hosts && resources.interrupted)"
  if_missing: no worker's host could be queried
  advice:
    - See the log of containerd on that host (journalctl -u containerd), and restart containerd.

- id: process-stability
  label: Crashed or restarted
  sentence: No manager or worker process crashes or restarts during the run.
  junit_name: No manager and no worker process crashes or is started again during the run.
  source: "load testing guide, Best Practices: Check stability - Ensure processes don't crash or restart"
  statistic: count
  # In a run with a fault, crashed is ended without the processes that the fault killed.
  path: resources.crashed || resources.ended
  unit: processes
  direction: equal
  limits: {target: 0}
  timed: false
  marks: [hollow]
  promised: resources.interrupted
  if_missing: no process could be watched
  advice:
    - Read the end of the crashed process's log (the first error lines are in the findings).
    - "Look for the kernel's out-of-memory killer: dmesg | grep -i oom"
    - Warren v1.6.0 does not recover panics, so one malformed request ends a manager; and a manager cannot be restarted on its data.

- id: memory-bounded
  label: Memory growth
  sentence: Once all containers run, the memory of managers and workers does not keep growing.
  junit_name: Once all containers run, the memory of managers and workers does not keep growing.
  source: "load testing guide, High memory usage: memory should stabilize after initial service creation, and not continuously grow"
  statistic: trend
  path: resources.memory_growth
  unit: MB/min
  direction: below
  scenarios: [load, api-throughput]
  # At 4 MB/min, a manager grows from its target (256 MB) to critical (512 MB) in about an hour. Detecting a slower leak needs a longer run.
  limits: {target: 4}
  timed: false
  samples: seconds of steady load
  if_missing: the load was not steady for long enough to measure a trend (see the findings)
  advice:
    - "Compare two heap profiles: go tool pprof -base first.prof http://127.0.0.1:9090/debug/pprof/heap on the manager."
    - "Count goroutines over time: results.json has goroutines, and samples/ the whole series."
    - Check whether the growth ends in a longer run (more warren_load_latency_calls at a lower warren_load_latency_rate).

- id: memory-plateau
  label: Memory plateau
  sentence: While the load is held, the memory of managers and workers does not keep growing.
  junit_name: While the load is held, the memory of managers and workers does not keep growing.
  source: "load testing guide, Sustained Load Test; High memory usage: memory should stabilize after initial service creation, and not continuously grow"
  statistic: trend
  path: resources.memory_growth
  unit: MB/min
  direction: below
  scenarios: [soak]
  # At 1 MB/min, a manager grows from its target (256 MB) to critical (512 MB) in about 4 hours.
  limits: {target: 1}
  timed: false
  samples: seconds of steady load
  promised: "resources.interrupted && hold.seconds >= `300`"
  if_missing: the load was not held for long enough, or not every process was sampled (see the findings)
  advice:
    - The findings name the functions whose share of the heap grew while the load was held; profiles/ has every heap.
    - "Compare two heaps: go tool pprof -base first.pb.gz last.pb.gz"
    - Hold the load for longer (warren_load_hold); leak-detection.yml measures what each deleted service leaves behind.

- id: goroutines-plateau
  label: Goroutines plateau
  sentence: While the load is held, the goroutines of managers and workers do not keep growing in number.
  junit_name: While the load is held, the goroutines of managers and workers do not keep growing in number.
  source: "Warren's profiling guide: goroutine count every 5 to 10 s; load testing guide, Sustained Load Test"
  statistic: trend
  path: resources.goroutines_growth
  unit: 1/min
  direction: below
  scenarios: [soak]
  limits: {target: 1}
  timed: false
  samples: seconds of steady load
  promised: "resources.interrupted && hold.seconds >= `300`"
  if_missing: the load was not held for long enough, or not every process reports its goroutines
  advice:
    - "See where the goroutines wait: go tool pprof profiles/manager-1-after-goroutine.pb.gz"

- id: files-plateau
  label: Open files plateau
  sentence: While the load is held, the open files and connections of managers and workers do not keep growing in number.
  junit_name: While the load is held, the open files and connections of managers and workers do not keep growing in number.
  source: "load testing guide, Worker Memory: verify the containerd client isn't leaking connections; Sustained Load Test"
  statistic: trend
  path: resources.open_files_growth
  unit: 1/min
  direction: below
  scenarios: [soak]
  limits: {target: 1}
  timed: false
  samples: seconds of steady load
  promised: "resources.interrupted && hold.seconds >= `300`"
  if_missing: the load was not held for long enough, or not every process reports its open files
  advice:
    - "List the open files on the host: ls -l /proc/PID/fd"

- id: load-held
  label: Load held
  sentence: While the load is held, its containers keep running.
  junit_name: While the load is held, its containers keep running.
  source: "load testing guide, Overview: Cluster stability - verify sustained operation under load"
  statistic: min
  path: hold.running_least
  unit: "%"
  direction: above
  inclusive: true
  scenarios: [soak]
  limits: {target: 100, acceptable: 99}
  timed: false
  marks: [hollow]
  promised: hold
  if_missing: the load was not held
  advice:
    - measurements.hold.ticks in results.json has the number of running containers over time.
    - Check whether a node was marked down because its heartbeats came late.

- id: looks-answered
  label: Polls unanswered
  sentence: While the load is held, at least one manager answers every poll.
  junit_name: While the load is held, some manager always answers who looks.
  source: "load testing guide, Overview: Cluster stability - verify sustained operation under load"
  statistic: count
  path: hold.failed_looks
  unit: "1"
  direction: equal
  scenarios: [soak]
  limits: {target: 0}
  timed: false
  promised: hold
  if_missing: the load was not held
  advice:
    - The containers' state during those polls is unknown. Check the managers' logs, and the network to them.

- id: churn-failures
  label: Failed in churn
  sentence: While services are replaced, no creation fails.
  junit_name: While services are replaced, no creation fails.
  source: "load testing guide, Key Metrics: Failed Creations"
  statistic: count
  # The path gives no value if the run never tried to create a replacement service, because zero failures would then prove nothing.
  path: "[@][?hold.churn.created > `0` || hold.churn.failed > `0`].hold.churn.failed | [0]"
  unit: creations
  direction: equal
  scenarios: [soak]
  limits: {target: 0}
  timed: false
  if_missing: no services were replaced (warren_load_churn)
  advice:
    - The findings count the errors by their text.

- id: leaked-records
  label: Records per service
  sentence: A deleted service leaves no container record behind.
  junit_name: A deleted service leaves no container record behind.
  source: "load testing guide, After Load Tests: verify cleanup completed; Memory Leak Detection"
  statistic: count
  path: leaks.container_records
  unit: records
  direction: equal
  scenarios: [leak-detection]
  marks: [hollow]
  limits: {target: 0}
  timed: false
  samples: services
  promised: settle
  if_missing: no service was deleted
  advice:
    - In v1.6.0 DeleteService removes only the service; its container records stay, and the workers go on running their containers.
    - cleanup.yml purges the records of load tests, and keeps the records of your own services.

- id: leaked-services
  label: Services left
  sentence: A deleted service is gone.
  junit_name: A deleted service is gone.
  source: "load testing guide, After Load Tests: verify cleanup completed"
  statistic: count
  path: leaks.service_records
  unit: services
  direction: equal
  scenarios: [leak-detection]
  limits: {target: 0}
  timed: false
  samples: services
  promised: settle
  if_missing: no service was deleted
  advice:
    - Check that writes reach a leader (cluster-status.yml).

- id: leaked-containers
  label: Containers left
  sentence: The containers of a deleted service are stopped and removed from containerd.
  junit_name: The containers of a deleted service neither run any more nor does containerd know them.
  source: "load testing guide, After Load Tests: verify cleanup completed; Real Container Test"
  statistic: count
  path: leaks.containers
  unit: containers
  direction: equal
  scenarios: [leak-detection]
  limits: {target: 0}
  timed: false
  samples: services
  if_missing: no real worker runs containers
  advice:
    - "On the worker: ctr --namespace warren containers list"

- id: leaked-heap
  label: Heap per service
  sentence: The heap of managers and workers does not grow as services are created and deleted.
  junit_name: What managers and workers hold in memory does not grow with the services that came and went.
  source: "load testing guide, Memory Leak Detection; Best Practices: Check for leaks"
  statistic: slope
  path: leaks.heap
  unit: KB
  direction: below
  scenarios: [leak-detection]
  # At 5 KB per service, 1000 services leak 5 MB of the 256 MB that a manager may use.
  # Six rounds are enough to reliably distinguish a leak of 10 KB per service from the 5 KB limit.
  limits: {target: 5}
  timed: false
  samples: services
  promised: "leaks.rounds > `1` && leaks.unreadable"
  if_missing: no process reports its heap, or only one round ran, and at least two are needed (warren_load_rounds)
  advice:
    - measurements.profiles.growth of results.json names the functions; profiles/ has the heap before, and after each round.

- id: leaked-goroutines
  label: Goroutines per service
  sentence: Goroutines do not accumulate as services are created and deleted.
  junit_name: Goroutines do not grow in number with the services that came and went.
  source: "load testing guide, Memory Leak Detection; Best Practices: Check for leaks"
  statistic: slope
  path: leaks.goroutines
  unit: goroutines
  direction: below
  scenarios: [leak-detection]
  limits: {target: 0.1}
  timed: false
  samples: services
  promised: "leaks.rounds > `1` && leaks.unreadable"
  if_missing: no process reports its goroutines, or only one round ran, and at least two are needed (warren_load_rounds)
  advice:
    - "See where the goroutines wait: go tool pprof profiles/manager-1-settled-goroutine.pb.gz"

- id: leaked-files
  label: Files per service
  sentence: Open files and connections do not accumulate as services are created and deleted.
  junit_name: Open files and connections do not grow in number with the services that came and went.
  source: "load testing guide, Memory Leak Detection; Best Practices: Check for leaks"
  statistic: slope
  path: leaks.open_files
  unit: files
  direction: below
  scenarios: [leak-detection]
  limits: {target: 0.1}
  timed: false
  samples: services
  if_missing: the system does not report open files, or only one round ran, and at least two are needed (warren_load_rounds)
  advice:
    - "List the open files on the host: ls -l /proc/PID/fd"

- id: leaked-database
  label: Database per service
  sentence: The database of a manager does not grow as services are created and deleted.
  junit_name: The database of a manager does not grow with the services that came and went.
  source: "load testing guide, Memory Leak Detection; Best Practices: Check for leaks"
  statistic: slope
  path: leaks.database
  unit: KB
  direction: below
  scenarios: [leak-detection]
  # The limit of 0.2 KB per service is half the size of one container record.
  limits: {target: 0.2}
  timed: false
  samples: services
  if_missing: no manager has a database that can be read, or only one round ran, and at least two are needed (warren_load_rounds)
  advice:
    - Check for container records of deleted services; in v1.6.0 they stay in warren.db, and every scheduler tick reads them all.

- id: scale-converged
  label: Services not scaled
  sentence: After scaling, every service has exactly the requested replicas before the deadline.
  junit_name: After scaling, every service has exactly the requested replicas before the deadline.
  source: "performance benchmarking guide: Service Scaling, which sets no time limit"
  statistic: count
  path: scale.unconverged
  unit: services
  direction: equal
  limits: {target: 0}
  timed: false
  marks: [hollow]
  scenarios: &rollouts [load, api-throughput, scheduler-burst, leader-loss, worker-loss, soak, leak-detection]
  promised: scale
  if_missing: no service was scaled
  advice: &unconverged
    - The step's samples show the desired and the running replicas over time.
    - Check the scheduler in the leader's log, and that the workers are ready and can pull the image.

- id: update-finished
  label: Services not updated
  sentence: A rolling update replaces every replica before the deadline.
  junit_name: A rolling update replaces every replica before the deadline.
  source: "deployment strategies guide, Rolling Update: continue until all containers are updated; it sets no time limit"
  statistic: count
  path: rolling_update.unconverged
  unit: services
  direction: equal
  limits: {target: 0}
  timed: false
  marks: [hollow]
  scenarios: *rollouts
  promised: rolling_update
  if_missing: no service was updated
  advice: *unconverged

- id: update-available
  label: Fewest available
  sentence: Every service has an available replica throughout a rolling update.
  junit_name: Every service has an available replica throughout a rolling update.
  source: "README: rolling updates (zero downtime); services guide: old tasks keep running while new tasks start"
  statistic: min
  path: rolling_update.fewest_available
  unit: containers
  direction: above
  inclusive: true
  limits: {target: 1}
  timed: false
  marks: [hollow]
  scenarios: *rollouts
  promised: rolling_update
  if_missing: no service was updated
  advice:
    - Check whether the deployer (pkg/deploy) waits for a replacement to run before it stops the next replica.

- id: update-one-by-one
  label: Most unavailable
  sentence: A rolling update takes the replicas of a service down one at a time.
  junit_name: A rolling update takes the replicas of a service down one at a time.
  source: "product requirements, story 3.1: replicas update one by one; services guide, Update Strategy"
  statistic: max
  path: rolling_update.most_unavailable
  unit: containers
  direction: below
  inclusive: true
  limits: {target: 1}
  timed: false
  marks: [hollow]
  scenarios: *rollouts
  promised: rolling_update
  if_missing: no service was updated
  advice:
    - The services are created without an update configuration, so Warren's default parallelism and delay apply.

- id: no-leftover
  label: Leftover records
  sentence: Nothing of the run is left on the cluster after cleanup.
  junit_name: Nothing of the run is left on the cluster after cleanup.
  source: "load testing guide, After Load Tests: clean up; Warren keeps container records of deleted services"
  statistic: count
  path: "sum([cleanup.services_left, cleanup.containers_left])"
  unit: records
  direction: equal
  limits: {target: 0}
  timed: false
  if_missing: the run was not cleaned up
  advice:
    - Run cleanup.yml again; it finds the leftovers of any run by name.
    - In v1.6.0 a container record is removed only when its node reports it complete and the reconciler sees it.

- id: left-on-hosts
  label: Left on hosts
  sentence: No container of the run is left on a worker's host after cleanup, whether running or stopped.
  junit_name: No container of the run is left on a worker's host after cleanup, neither running nor stopped.
  source: "load testing guide, After Load Tests: clean up; Warren forgets containers that its hosts still have"
  statistic: count
  path: containers.left
  unit: containers
  direction: equal
  limits: {target: 0}
  timed: false
  not_judged_with:
    hollow: hollow workers run no containers
  promised: "cleanup.services_left == `0` && containers.hosts && (containers.unreadable || resources.interrupted)"
  if_missing: no worker's host was cleaned up
  advice:
    - Run cleanup.yml again; it finds the containers through the run's journal.
    - "List the containers on the host: ctr --namespace warren tasks list"

# --- faults -----------------------------------------------------------------------------------------------------------

- id: lost-writes
  label: Lost or doubled writes
  sentence: After the fault every acknowledged service exists exactly once, and no refused service exists.
  junit_name: After the fault every acknowledged create is there once, and no refused one is.
  source: "Warren's docs/concepts/high-availability.md: acknowledged writes survive a failover"
  statistic: count
  path: audit_writes.broken
  unit: creations
  direction: equal
  limits: {target: 0}
  timed: false
  scenarios: &faults [leader-loss, worker-loss]
  promised: audit_writes
  if_missing: the writes were not audited
  advice:
    - measurements.audit_writes in results.json names the services; samples/journal.jsonl says when each was sent and acknowledged.
    - A write that only one manager stored is lost with that manager; a majority must store a write before it is acknowledged.
    - Warren v1.6.0 accepts duplicate names. Duplicates caused by the run's own retries of unanswered creates are counted separately (resent_doubled).

- id: wrong-target
  label: Wrong target
  sentence: The fault hit the manager that was the leader at that moment.
  junit_name: The fault hit the manager that was the leader at that moment.
  source: "load testing guide, Raft Consensus Under Load: kill leader"
  statistic: count
  path: failover.wrong_target
  unit: nodes
  direction: equal
  limits: {target: 0}
  timed: false
  scenarios: [leader-loss]
  if_missing: the fault did not target the leader
  advice:
    - The leader changed after the target was chosen; in v1.6.0 a stall of 250 ms of the leader's CPU or disk is enough.
    - Run the test again on idle machines.

- id: failover-election
  label: Election of a leader
  sentence: After the loss of the leader a new leader is elected quickly.
  junit_name: After the loss of the leader another manager leads soon.
  source: "Warren's docs/raft-tuning.md: failover 2-3 s; test/e2e/ha_failover_test.go: at most 10 s"
  statistic: max
  path: failover.election
  samples: elections
  unit: s
  direction: below
  inclusive: true
  limits: {target: 3, acceptable: 10, critical: 30}
  exact: true
  timed: false
  scenarios: [leader-loss]
  if_missing: no new leader was seen
  advice: &failover
    - In v1.6.0 followers wait 0.5 to 1 s for the leader's heartbeat; if it took longer, check the logs for elections that nobody won.
    - "Look for stalls of CPU and disk on the other managers: in v1.6.0, a stall of 250 ms can trigger an election."
    - Check the network between the managers (round trip below 50 ms, loss below 1 %).

- id: write-outage
  label: Write outage
  sentence: The write outage after the loss of the leader is short.
  junit_name: Without the leader nothing can be written for a short time only.
  source: "Warren's docs/raft-tuning.md and docs/e2e-validation.md: failover below 10 s, 2-3 s claimed; measured 1.0 s"
  statistic: max
  path: failover.write_outage
  samples: outages
  unit: s
  direction: below
  inclusive: true
  limits: {target: 3, acceptable: 10, critical: 30}
  exact: true
  timed: false
  scenarios: [leader-loss]
  if_missing: no manager was hit and probed
  advice: *failover

- id: writes-recovered
  label: Unrecovered outages
  sentence: The cluster eventually accepts writes again after the fault.
  junit_name: However long writes are refused, they are acknowledged again.
  source: "load testing guide, Raft Consensus Under Load: the cluster must continue"
  statistic: count
  path: "length(probe.writes.outages[?end == `null`])"
  unit: "1"
  direction: equal
  limits: {target: 0}
  timed: false
  scenarios: *faults
  promised: probe
  if_missing: the cluster was not probed
  advice: *failover

- id: read-outage
  label: Read outage elsewhere
  sentence: Managers that were not hit answer reads throughout.
  junit_name: Managers that were not hit answer reads throughout.
  source: "Warren's docs/concepts/high-availability.md; every manager answers reads from its own state"
  statistic: max
  path: failover.read_outage
  samples: outages
  unit: s
  direction: below
  inclusive: true
  limits: {target: 1, acceptable: 3}
  exact: true
  timed: false
  scenarios: [leader-loss]
  if_missing: no other manager was probed
  advice:
    - Check the manager's CPU and disk, and whether its reads need a leader; in v1.6.0 they do not.
    - "Look at the probes' samples (samples/probe-samples.csv.gz) for the errors of that time."

- id: worker-undetected
  label: Losses not detected
  sentence: A worker that stops sending heartbeats is marked down.
  junit_name: A worker that is silent for long is taken for down.
  source: "Warren's reconciler: nodes are down 30 to 40 s after their last heartbeat"
  statistic: count
  path: loss.undetected
  unit: nodes
  direction: equal
  limits: {target: 0}
  timed: false
  scenarios: [worker-loss]
  marks: [hollow]
  if_missing: no worker was silent for long enough to be marked down
  advice:
    - The lost worker's containers count as running, and nothing replaces them.
    - Check the leader's log to see whether the reconciler runs.

- id: worker-detection
  label: Loss detected
  sentence: A lost worker is marked down quickly.
  junit_name: A worker that is gone is taken for down soon.
  source: "Warren's reconciler: no heartbeat for 30 s, looked at every 10 s, so 30 to 40 s"
  statistic: max
  path: loss.detection
  samples: workers
  timers: 30
  unit: s
  direction: below
  inclusive: true
  limits: {target: 42, acceptable: 60}
  exact: true
  timed: false
  marks: [hollow]
  scenarios: [worker-loss]
  if_missing: no worker was seen to go down
  advice: &loss
    - In v1.6.0 the timers alone take 30 to 40 s until a worker is down, and 30 to 53 s until its containers run elsewhere.
    - If it took longer, check those timers, and whether the reconciler and scheduler keep up; see Scheduler latency of a load test of this scale.
    - Warren v1.6.0 moves all lost replicas to one worker, whose heartbeat commits once per container. If the heartbeat exceeds its 5 s deadline,
      running containers are reported late.

- id: replicas-restored
  label: Replicas restored
  sentence: Every replica that was on the lost worker runs elsewhere soon.
  junit_name: Every replica that was on the lost worker runs elsewhere soon.
  source: "Warren's timers: 30 to 53 s after the loss; more for what the scheduler takes at this scale"
  statistic: max
  path: loss.restored
  samples: services
  timers: 30
  unit: s
  direction: below
  inclusive: true
  limits: {target: 55, acceptable: 90}
  exact: true
  timed: false
  marks: [hollow]
  scenarios: [worker-loss]
  if_missing: not every replica ran again
  advice: *loss

- id: replicas-missing
  label: Replicas missing
  sentence: In the end every replica runs on a live worker.
  junit_name: In the end every replica runs on a worker that is there.
  source: "load testing guide, Raft Consensus Under Load: the cluster should re-elect and continue; Worker Failures: tasks should be rescheduled"
  statistic: count
  path: loss.missing
  unit: containers
  direction: equal
  limits: {target: 0}
  timed: false
  marks: [hollow]
  scenarios: *faults
  promised: recovery
  if_missing: the containers were not checked
  advice:
    - Up to v1.6.0 workers know only one manager, so after the loss of their leader all go down, and this objective is missed.
    - "To judge the election alone, switch this row off in warren_load_objectives_file: - {id: replicas-missing, disabled: true}"

# The objectives below are targets that Warren publishes outside its load testing guide.
- id: worker-spread
  label: Busiest worker
  sentence: Containers are spread over the workers.
  junit_name: Containers are spread over the workers.
  source: "Warren's test/e2e/load_test.go: at most 60 % on one node"
  statistic: max
  path: published.busiest_worker
  unit: "%"
  direction: below
  limits: {target: 60}
  advisory: true
  inclusive: true
  timed: false
  scenarios: [load, api-throughput, scheduler-burst, soak, leak-detection]
  promised: await
  if_missing: no container was placed
  advice:
    - Check how the scheduler breaks ties, and whether it counts the containers that it has just placed.

- id: request-rate
  label: Request rate
  sentence: The API answers enough requests per second.
  junit_name: The API answers enough requests per second.
  source: "performance benchmarking guide: > 100 requests/s"
  statistic: rate
  path: published.request_rate
  unit: 1/s
  direction: above
  limits: {target: 100}
  advisory: true
  scenarios: [api-throughput]
  promised: throughput
  if_missing: no throughput was measured
  advice:
    - Profile the manager's CPU during the throughput step.

- id: delete-p99
  label: Delete p99
  sentence: Nearly all deletes are acknowledged quickly.
  junit_name: Nearly all deletes are acknowledged quickly.
  source: "performance benchmarking guide: service delete p99 < 1 s"
  statistic: p99
  path: cleanup.delete_time.p99
  unit: ms
  direction: below
  limits: {target: 1000}
  advisory: true
  exact: true
  samples: deletes
  scenarios: [load, api-throughput, scheduler-burst, soak]
  promised: "cleanup.services_deleted > `0`"
  if_missing: no service was deleted
  advice:
    - Check the leader's disk, and what else DeleteService does before it replies.

- id: manager-cpu
  label: Manager CPU
  sentence: The mean CPU use of every manager is within its target.
  junit_name: The mean CPU use of every manager is within its target.
  source: "performance benchmarking guide: manager CPU < 50 %"
  statistic: mean
  path: published.manager_cpu
  unit: "%"
  direction: below
  limits: {target: 50}
  advisory: true
  timed: false
  scenarios: [load, soak]
  promised: resources.interrupted
  if_missing: no manager's process was sampled
  advice:
    - Run with -e profile=true, and read the CPU profile of the leader.

- id: worker-cpu
  label: Worker CPU
  sentence: The mean CPU use of every worker, without its containers, is within its target.
  junit_name: The mean CPU use of every worker, without its containers, is within its target.
  source: "performance benchmarking guide: worker CPU < 30 %"
  statistic: mean
  path: published.worker_cpu
  unit: "%"
  direction: below
  limits: {target: 30}
  advisory: true
  timed: false
  scenarios: [load, soak]
  marks: [hollow]
  not_judged_with:
    hollow: hollow workers are not Warren's program
  promised: resources.interrupted
  if_missing: no worker's process was sampled
  advice:
    - Run with -e profile=true, and read the worker's CPU profile.

- id: raft-apply-p99
  label: Raft apply p99
  sentence: Nearly all Raft log entries are applied quickly.
  junit_name: Nearly all Raft log entries are applied quickly.
  source: "performance benchmarking guide: Raft apply p99 < 200 ms"
  statistic: p99
  path: published.raft_apply_p99
  unit: ms
  direction: below
  limits: {target: 200}
  advisory: true
  timed: false
  scenarios: [load, api-throughput, scheduler-burst, soak, leak-detection]
  if_missing: no manager reported warren_raft_apply_duration_seconds
  advice:
    - Check the fsync latency of the managers' disks.

- id: reconciliation-p99
  label: Reconciliation p99
  sentence: Nearly all reconciliation cycles finish quickly.
  junit_name: Nearly all reconciliation cycles finish quickly.
  source: "performance benchmarking guide: reconciliation cycle p99 < 20 s"
  statistic: p99
  path: published.reconciliation_p99
  unit: s
  direction: below
  limits: {target: 20}
  advisory: true
  timed: false
  scenarios: [load, api-throughput, scheduler-burst, soak, leak-detection]
  if_missing: no manager reported warren_reconciliation_duration_seconds
  advice:
    - Run with -e profile=true, and look for the reconciler in the CPU profile of the leader.
