---
# The built-in objectives by which a run is judged.
# The first nine rows and their limits come from the table "Performance Targets" in Warren's load testing guide.
# The other rows are the guide's "Key Metrics", and further checks that a trustworthy test needs.
# To change, add or disable rows, put only the differences in your own file (warren_load_objectives_file): see docs/objectives.md.
# The keys of a row are explained in plugins/module_utils/judge/rows.py.
# The plan of a run says which rows it owes (see the file of the row's family in plugins/plugin_utils/explain/families).
# `promised` can only add to those, and serves callers of module judge, who have no plan.
# `label` and `sentence` also explain a row in docs/objectives.md. Reword `sentence` freely, but never `junit_name`: CI servers track test cases by it.

- id: manager-memory
  label: Manager memory
  family: memory
  traits: [guide]
  scorecard: {load: manager-memory}
  sentence: The resident memory of every manager stays within the limit.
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

- id: worker-memory
  label: Worker memory
  family: memory
  traits: [guide]
  scorecard: {load: worker-memory, worker: worker-memory}
  sentence: The resident memory of every worker, without its containers, stays within the limit.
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

- id: api-latency-p50
  label: API latency p50
  family: calls
  traits: [guide]
  scorecard: {load: api-latency-p50}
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

- id: api-latency-p99
  label: API latency p99
  family: calls
  traits: [guide]
  scorecard: {load: api-latency-p99}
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

- id: write-latency-p50
  label: Write latency p50
  family: calls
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

- id: write-latency-p99
  label: Write latency p99
  family: calls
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

- id: service-creation
  label: Service creation
  family: creates
  traits: [guide]
  scorecard: {load: service-creation}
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

- id: scheduler-latency
  label: Scheduler latency
  family: containers
  traits: [guide]
  scorecard: {load: scheduler-latency}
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

- id: schedule-p95
  label: Scheduling p95
  family: containers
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

- id: schedule-rate
  label: Scheduling rate
  family: containers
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

- id: create-p99
  label: Create p99
  family: creates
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

- id: start-p99
  label: Create to running p99
  family: containers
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

- id: cluster-size
  label: Cluster size
  family: capacity
  traits: [guide]
  scorecard: {load: cluster-size}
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
    - This is the size that the run reached. The playbook warren.load.capacity searches for the cluster's limit.

- id: services-per-cluster
  label: Services per cluster
  family: capacity
  traits: [guide]
  scorecard: {load: services-per-cluster}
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
  family: capacity
  traits: [guide]
  scorecard: {load: containers-per-cluster}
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
  family: capacity
  if_missed: "The cluster held no size that was tried"
  sentence: The search finds a size that the cluster holds.
  junit_name: The search finds a size that the cluster holds.
  source: "load testing guide, purposes: scale limits"
  statistic: count
  path: capacity.bracket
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
    - To find the code, run the playbook warren.load.load_custom at the size that failed, with -e profile=true.

- id: capacity-nodes
  label: Cluster size
  family: capacity
  if_missed: "The cluster held {value}, but should hold {limit}"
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
  family: capacity
  if_missed: "The cluster held {value}, but should hold {limit}"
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
  family: capacity
  if_missed: "The cluster held {value}, but should hold {limit}"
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
  family: reads
  folded: true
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

- id: reads-during-create-p99
  label: Reads in create p99
  family: reads
  folded: true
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

- id: reads-during-delete-p50
  label: Reads in delete p50
  family: reads
  folded: true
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

- id: reads-during-delete-p99
  label: Reads in delete p99
  family: reads
  folded: true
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

- id: failed-creations
  label: Failed creations
  family: creates
  folded: true
  if_missed: "{value} of a service failed"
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

- id: list-average
  label: List average
  family: calls
  folded: true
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

- id: calls-answered
  label: Calls answered
  family: calls
  traits: [late-work]
  folded: true
  if_missed: "We sent {limit}, and Warren answered {value}"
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

- id: wrong-replies
  label: Wrong replies
  family: replies
  scorecard: {any: replies}
  folded: true
  if_missed: "{value} got a wrong reply"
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

- id: calls-refused
  label: Refused or hung calls
  family: refusals
  scorecard: {load: replies, services: replies}
  folded: true
  if_missed: "{value} to Warren failed"
  sentence: Every RPC that the run or its hollow workers call works.
  junit_name: No RPC refuses a valid call.
  source: "an invariant of every run: a valid request gets an answer"
  statistic: count
  path: rpcs.refused
  unit: calls
  direction: equal
  limits: {target: 0}
  timed: false
  if_missing: no call was counted

- id: writes-applied
  label: Writes without effect
  family: writes
  traits: [final-check]
  scorecard: {any: writes, power-cut: power-cut}
  folded: true
  if_missed: "An acknowledged write had no effect on {value}"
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

- id: managers-agree
  label: Records that differ
  family: writes
  scorecard: {any: writes, power-cut: power-cut}
  folded: true
  if_missed: "The managers disagree on {value}"
  sentence: Before the deletes, all live managers have the same services and containers.
  junit_name: All live managers have the same services and containers.
  source: "an invariant of every run: any manager may become the leader"
  statistic: count
  path: agreement.differing
  unit: records
  direction: equal
  limits: {target: 0}
  timed: false
  if_missing: fewer than two managers could be compared

- id: containers-running
  label: Containers running
  family: containers
  traits: [late-work, final-check]
  scorecard: {load: replicas, services: replicas}
  folded: true
  if_missed: "The services need {limit}, but {value} started and kept running"
  sentence: Every requested container starts before the deadline, and keeps running until its service is deleted, unless a fault hits its node.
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

- id: containers-stable
  label: Replaced or extra
  family: containers
  rank: 1
  traits: [final-check]
  scorecard: {load: replicas, services: replicas}
  folded: true
  if_missed: "{value} changed although no write asked for that"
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

- id: containers-stopped
  label: Retired but running
  family: containers
  topic: stop
  traits: [of-worker]
  scorecard: {services: scale}
  folded: true
  if_missed: "{value} kept running after being retired"
  sentence: A container that Warren no longer wants really stops on its worker.
  junit_name: A container that Warren has retired stops on its worker.
  source: "an invariant of every run; Warren's worker polls every 3 s, and kills a container 10 s after SIGTERM"
  statistic: count
  path: retired.not_stopped
  unit: containers
  direction: equal
  limits: {target: 0}
  timed: false
  marks: [hollow]
  if_missing: no container was retired on a worker that could be observed

- id: containers-died
  label: Containers that died
  family: containers
  rank: 2
  traits: [final-check]
  scorecard: {load: replicas, services: replicas}
  folded: true
  if_missed: "{value} died"
  sentence: No container ends before its service is deleted, unless a fault hits its node.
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

- id: containers-noticed
  label: Exits not noticed
  family: containers
  topic: replacement
  rank: 4
  traits: [final-check]
  scorecard: {services: dead-container}
  folded: true
  if_missed: "Warren still listed {value} as running after the exit"
  sentence: Warren soon notices that a container has ended, if its worker's heartbeats succeed.
  junit_name: Warren notices that a container has ended.
  source: "an invariant of every run; Warren's worker checks its containers every 5 s, and sends a heartbeat every 5 s"
  statistic: count
  # The path gives no value if no container ended, because zero would then prove nothing.
  path: "[@][?containers.noticed > `0` || containers.unnoticed > `0`].containers.unnoticed | [0]"
  unit: containers
  direction: equal
  limits: {target: 0}
  timed: false
  marks: [hollow]
  if_missing: no container ended by itself on a worker that could be observed

- id: exit-states
  label: Exits misreported
  family: containers
  topic: exit state
  traits: [of-worker]
  scorecard: {services: dead-container}
  folded: true
  if_missed: "Warren listed {value} with the wrong state after the exit"
  sentence: The first ended state that Warren lists for a container is `failed` after SIGKILL, but not after a clean exit.
  junit_name: Warren tells a crash from a clean exit.
  source: "Warren's container states; its restart condition on-failure depends on them"
  statistic: count
  path: kill_containers.misreported
  unit: containers
  direction: equal
  limits: {target: 0}
  timed: false
  marks: [hollow]
  if_missing: no killed container was listed as ended

- id: start-failures
  label: Failed starts hidden
  family: containers
  topic: failed start
  traits: [of-worker]
  folded: true
  if_missed: "Warren kept listing {value} that could not start as pending or running"
  sentence: Warren soon stops listing a container that cannot start as pending or running.
  junit_name: Warren notices that a container cannot start.
  source: "Warren's container states; its worker polls every 3 s, and sends a heartbeat every 5 s"
  statistic: count
  path: unstartable.overdue
  unit: containers
  direction: equal
  limits: {target: 0}
  timed: false
  scenarios: [load]
  if_missing: no container failed at creation, or none at start

- id: features-work
  label: Broken features
  family: features
  scorecard: {any: features}
  folded: true
  if_missed: "{value} of the things that v1.6.0 gets right did not work"
  sentence: The features that work in Warren's release still work.
  junit_name: The features that worked in Warren's release still work.
  source: "Warren's documentation"
  statistic: count
  path: features.broken
  unit: "1"
  direction: equal
  limits: {target: 0}
  timed: false
  scenarios: [load]
  if_missing: no feature was tried

- id: containers-replaced
  label: Time to replace
  family: containers
  topic: replacement
  traits: [from-timers]
  scorecard: {services: dead-container}
  if_missed: "Replacing the killed containers took {value}, and the limit is {limit}"
  sentence: The service of a killed container soon has all its replicas again.
  junit_name: The service of a killed container soon has all its replicas again.
  source: "Warren's timers: up to 10 s to notice, 5 s to schedule, 3 s for the worker's poll and 5 s for its heartbeat"
  statistic: max
  path: kill_containers.time
  samples: containers
  timers: 23
  unit: s
  direction: below
  inclusive: true
  limits: {target: 25, acceptable: 60}
  exact: true
  timed: false
  marks: [hollow]
  scenarios: &rollouts [load, api-throughput, scheduler-burst, leader-loss, worker-loss, soak, leak-detection]
  if_missing: no container was killed

- id: failed-records
  label: Records of failures
  family: leaks
  if_missed: "Failed containers left {value} behind"
  sentence: The records of containers that failed do not pile up.
  junit_name: The records of containers that failed do not pile up.
  source: "Warren's reconciler deletes the record of a container that has stopped; every record slows each scan"
  statistic: count
  path: failing.leaked
  unit: records
  direction: equal
  limits: {target: 0}
  timed: false
  marks: [hollow]
  promised: failing && hold
  if_missing: no container of a failing service ended long enough before the end of the run

- id: containerd-answers
  label: Silent containerd
  family: containers
  rank: 5
  traits: [final-check]
  folded: true
  if_missed: "The containerd of {value} stopped answering"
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

- id: workers-kept
  label: Workers lost
  family: workers
  folded: true
  if_missed: "In the end, Warren did not list {value} as ready"
  sentence: Every worker that is ready at the start of the run is still ready at its end.
  junit_name: Every worker that is ready at the start of the run is still ready at its end.
  source: "load testing guide, Overview: Cluster stability"
  statistic: count
  path: workers.lost
  unit: nodes
  direction: equal
  limits: {target: 0}
  timed: false
  marks: [hollow]
  if_missing: the run had only a fleet of hollow workers, lost workers on purpose, or did not list the nodes at its end

- id: process-stability
  label: Crashed or restarted
  family: crash
  folded: true
  if_missed: "{value} ended unexpectedly"
  sentence: No manager or worker process crashes or restarts during the run.
  junit_name: No manager and no worker process crashes or is started again during the run.
  source: "load testing guide, Best Practices: Check stability - Ensure processes don't crash or restart"
  statistic: count
  # `crashed` exists only in a run with a fault. It counts the processes that ended, except those that the fault killed.
  path: resources.crashed || resources.ended
  unit: processes
  direction: equal
  limits: {target: 0}
  timed: false
  marks: [hollow]
  promised: resources.interrupted
  if_missing: no process could be watched

- id: clean-stop
  label: Unclean stops
  family: stop
  scorecard: {any: others}
  folded: true
  if_missed: "{value} did not stop cleanly"
  sentence: Every manager and worker that the run stops ends on SIGTERM, without a panic.
  junit_name: Every manager and worker that the run stops ends on SIGTERM, without a panic.
  source: "Warren's commands shut down in order on SIGTERM"
  statistic: count
  path: endings.unclean
  unit: processes
  direction: equal
  limits: {target: 0}
  timed: false
  scenarios: [unclean-stop]

- id: cluster-starts
  label: Cluster start
  family: crash
  scorecard: {any: start}
  folded: true
  if_missed: "The cluster did not come up"
  sentence: The managers that the run starts form a cluster, and answer valid calls.
  junit_name: The managers that the run starts form a cluster, and answer valid calls.
  source: "load testing guide, Prerequisites: a running cluster"
  statistic: count
  path: start.cluster
  unit: "1"
  direction: equal
  limits: {target: 0}
  timed: false
  scenarios: [failed-start]

- id: workers-join
  label: Workers joining
  family: crash
  scorecard: {any: worker}
  folded: true
  if_missed: "A worker did not join the cluster"
  sentence: The workers that the run starts join the cluster.
  junit_name: The workers that the run starts join the cluster.
  source: "load testing guide, Prerequisites: a running cluster"
  statistic: count
  path: start.workers
  unit: "1"
  direction: equal
  limits: {target: 0}
  timed: false
  scenarios: [failed-start]

- id: first-create
  label: First create
  family: crash
  scorecard: {any: replies}
  folded: true
  if_missed: "The first CreateService failed"
  sentence: A new cluster accepts a valid create.
  junit_name: A new cluster accepts a valid create.
  source: "load testing guide, Prerequisites: a running cluster"
  statistic: count
  path: start.create
  unit: "1"
  direction: equal
  limits: {target: 0}
  timed: false
  scenarios: [failed-start]

- id: memory-bounded
  label: Memory growth
  family: memory
  folded: true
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

- id: memory-plateau
  label: Memory plateau
  family: memory
  if_missed: "Memory grew by {value}, and the limit is {limit}"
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

- id: goroutines-plateau
  label: Goroutines plateau
  family: memory
  if_missed: "Goroutines grew by {value}, and the limit is {limit}"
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

- id: files-plateau
  label: Open files plateau
  family: memory
  if_missed: "Open files grew by {value}, and the limit is {limit}"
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

- id: load-held
  label: Load held
  family: containers
  if_missed: "At times, only {value} of the containers ran"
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

- id: looks-answered
  label: Polls unanswered
  family: calls
  if_missed: "No manager answered {value} of the polls"
  sentence: While the load is held, some manager answers whenever the run checks the containers.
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

- id: churn-failures
  label: Failed in churn
  family: creates
  if_missed: "{value} of a replacement service failed"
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

- id: leaked-records
  label: Records per service
  family: leaks
  if_missed: "Each deleted service left {value} behind"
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

- id: leaked-services
  label: Services left
  family: leaks
  if_missed: "Deleted services still exist"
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

- id: leaked-containers
  label: Containers left
  family: leaks
  if_missed: "Each deleted service left {value} behind"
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

- id: leaked-heap
  label: Heap per service
  family: leaks
  if_missed: "Each deleted service left {value} of heap behind, and the limit is {limit}"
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

- id: leaked-goroutines
  label: Goroutines per service
  family: leaks
  if_missed: "Each deleted service left {value} behind, and the limit is {limit}"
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

- id: leaked-files
  label: Files per service
  family: leaks
  if_missed: "Each deleted service left {value} behind, and the limit is {limit}"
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

- id: leaked-database
  label: Database per service
  family: leaks
  if_missed: "Each deleted service left {value} of database behind, and the limit is {limit}"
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

- id: kept-goroutines
  label: Goroutines kept
  family: leaks
  traits: [bounded-count]
  scorecard: {any: leaks}
  folded: true
  if_missed: "A manager leaked {value}"
  sentence: A manager's goroutines do not grow with the calls and stay after the load.
  junit_name: Managers leak no goroutines.
  source: "load testing guide, purposes: resource leaks"
  statistic: count
  path: kept.goroutines
  unit: goroutines
  direction: below
  inclusive: true
  limits: {target: 0}
  timed: false
  scenarios: [scorecard]
  if_missing: no manager was sampled

- id: kept-files
  label: Open files kept
  family: leaks
  traits: [bounded-count]
  scorecard: {any: leaks}
  folded: true
  if_missed: "A manager leaked {value}"
  sentence: A manager's open files do not grow with the calls and stay after the load.
  junit_name: Managers leak no open files.
  source: "load testing guide, purposes: resource leaks"
  statistic: count
  path: kept.open_files
  unit: files
  direction: below
  inclusive: true
  limits: {target: 0}
  timed: false
  scenarios: [scorecard]
  if_missing: no manager was sampled

- id: side-effects
  label: Side effects
  family: containers
  rank: 3
  traits: [final-check]
  folded: true
  if_missed: "{value} changed without being asked to"
  sentence: A step that resizes, updates or deletes services, or kills containers, changes no other field, service or container.
  junit_name: A step changes only what it writes.
  source: "an invariant of every run: a write changes only its own service"
  statistic: count
  path: side_effects.harmed
  unit: services
  direction: equal
  limits: {target: 0}
  timed: false
  marks: [hollow]
  scenarios: *rollouts
  if_missing: the services were not compared before and after the step

- id: scale-converged
  label: Services not resized
  family: rollout
  traits: [late-work]
  scorecard: {services: scale}
  if_missed: "{value} did not reach the requested size"
  sentence: After resizing, every service has exactly the requested replicas before the deadline.
  junit_name: After scaling, every service has exactly the requested replicas before the deadline.
  source: "performance benchmarking guide: Service Scaling, which sets no time limit"
  statistic: count
  path: scale.unconverged
  unit: services
  direction: equal
  limits: {target: 0}
  timed: false
  marks: [hollow]
  scenarios: *rollouts
  promised: scale
  if_missing: no service was resized

- id: update-finished
  label: Services not updated
  family: rollout
  topic: update
  traits: [late-work]
  scorecard: {services: update}
  if_missed: "{value} did not finish updating in time"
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

- id: update-available
  label: Fewest available
  family: rollout
  topic: update
  traits: [bounded-count]
  scorecard: {services: update}
  if_missed: "An update left a service with {value}"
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

- id: update-one-by-one
  label: Most unavailable
  family: rollout
  topic: update
  traits: [bounded-count]
  scorecard: {services: update}
  if_missed: "An update took {value} of one service down at once"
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

- id: no-leftover
  label: Left after cleanup
  family: cleanup
  scorecard: {load: delete, services: delete}
  folded: true
  if_missed: "The cleanup left {value} on the cluster"
  sentence: Nothing of the run is left on the cluster after cleanup.
  junit_name: Nothing of the run is left on the cluster after cleanup.
  source: "load testing guide, After Load Tests: clean up; Warren keeps container records of deleted services"
  statistic: count
  # A service that was discarded with the cluster before its delete was acknowledged is no evidence either way.
  path: "{value: sum([cleanup.services_left, cleanup.containers_left]), complete: !(cleanup.services_discarded > `0`)}"
  unit: records
  direction: equal
  limits: {target: 0}
  timed: false
  if_missing: the run was not cleaned up
  advice: &leftovers
    - If the cluster still runs, remove the leftovers with the playbook warren.load.cleanup.

- id: left-on-hosts
  label: Left on hosts
  family: cleanup
  scorecard: {load: delete, services: delete}
  folded: true
  if_missed: "The cleanup left {value} on the hosts"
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
  advice: *leftovers

# --- faults -----------------------------------------------------------------------------------------------------------

- id: lost-writes
  label: Lost or doubled writes
  family: writes
  scorecard: {any: writes, power-cut: power-cut}
  if_missed: "After the fault, {value} did not have the acknowledged effect"
  sentence: After the fault every acknowledged service exists exactly once, and no refused or deleted service exists.
  junit_name: After the fault every acknowledged create is there once, and no refused one is.
  source: "Warren's docs/concepts/high-availability.md: acknowledged writes survive a failover"
  statistic: count
  path: audit_writes.broken
  unit: writes
  direction: equal
  limits: {target: 0}
  timed: false
  scenarios: &faults [leader-loss, worker-loss]
  promised: audit_writes
  if_missing: the writes were not checked

- id: wrong-target
  label: Wrong target
  family: failover
  folded: true
  if_missed: "The fault missed the leader"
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
    - "Run the test again: the leader changed after the target was chosen."

- id: failover-election
  label: Election of a leader
  family: failover
  if_missed: "Electing a leader took {value}, and the limit is {limit}"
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

- id: write-outage
  label: Write outage
  family: failover
  sentence: The write outage after the loss of the leader is short. If no manager can take over, it counts from the end of the fault.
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
  promised: failover.imposed
  if_missing: no manager was hit and polled, or the only one answered throughout

- id: writes-recovered
  label: Unrecovered outages
  family: failover
  rank: 1
  if_missed: "Writes never worked again after the fault"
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
  promised: probe && !(probe.final)
  if_missing: the cluster was not polled

- id: read-outage
  label: Read outage elsewhere
  family: failover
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
  if_missing: no other manager was polled

- id: restart-state
  label: Failed restarts
  family: failover
  folded: true
  if_missed: "{value} did not serve the whole state after a restart"
  sentence: A manager that is restarted on its data serves all nodes, services and containers again.
  junit_name: A manager that is restarted on its data serves the whole state again.
  source: "load testing guide: killing/restarting managers"
  statistic: count
  path: loss.restart.failed
  unit: nodes
  direction: equal
  limits: {target: 0}
  timed: false
  scenarios: [leader-loss]
  if_missing: no restarted manager was checked

- id: restart-time
  label: Restart time
  family: failover
  if_missed: "The restarted manager took {value} to serve the whole state, and the limit is {limit}"
  sentence: A restarted manager serves the whole state soon after its start.
  junit_name: A restarted manager serves the whole state soon after its start.
  source: "Warren publishes no limit; its Raft leader may wait 10 s before it retries a follower that was down"
  statistic: max
  path: loss.restart.time
  samples: restarts
  unit: s
  direction: below
  inclusive: true
  limits: {target: 15, acceptable: 60}
  exact: true
  timed: false
  scenarios: [leader-loss]
  if_missing: no restarted manager served the whole state

- id: worker-undetected
  label: Losses not detected
  family: workers
  if_missed: "Warren never listed {value} as down after the fault"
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

- id: worker-detection
  label: Loss detected
  family: workers
  traits: [from-timers]
  if_missed: "Warren took {value} to list a lost worker as down, and the limit is {limit}"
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

- id: workers-back
  label: Workers back
  family: workers
  traits: [from-timers]
  if_missed: "After the fault, Warren took {value} to list every worker as ready with a new heartbeat, and the limit is {limit}"
  sentence: After a worker or the only manager was paused or cut off, the workers are ready again soon.
  junit_name: After a pause or a cut the workers are ready again soon.
  source: "Warren's specs/prd.md: nodes reconcile after a partition; a worker sends a heartbeat every 5 s"
  statistic: max
  path: loss.returned
  samples: workers
  unit: s
  direction: below
  inclusive: true
  limits: {target: 15, acceptable: 60}
  exact: true
  timed: false
  marks: [hollow]
  scenarios: *faults
  if_missing: no worker was silenced by a fault that ended

- id: replicas-restored
  label: Replicas restored
  family: workers
  traits: [from-timers]
  if_missed: "Restoring the replicas took {value}, and the limit is {limit}"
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

- id: replicas-missing
  label: Replicas missing
  family: workers
  if_missed: "{value} did not run again after the fault"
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
  promised: recovery && !(recovery.final)
  if_missing: the containers were not checked

# The objectives below are targets that Warren publishes outside its load testing guide.
- id: worker-spread
  label: Busiest worker
  family: placement
  traits: [bounded-count]
  if_missed: "One worker got {value} of the containers, and the limit is {limit}"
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

- id: request-rate
  label: Request rate
  family: calls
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

- id: delete-p99
  label: Delete p99
  family: cleanup
  scorecard: {load: delete, services: delete}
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

- id: manager-cpu
  label: Manager CPU
  family: cpu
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
  advice: &cpu
    - "Repeat the run with -e profile=true: its findings then name the functions that use the CPU."

- id: worker-cpu
  label: Worker CPU
  family: cpu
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
  advice: *cpu

- id: raft-apply-p99
  label: Raft apply p99
  family: raft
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

- id: reconciliation-p99
  label: Reconciliation p99
  family: reconciler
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
  advice: *cpu
