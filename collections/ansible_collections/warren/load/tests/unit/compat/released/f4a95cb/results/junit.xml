<?xml version="1.0" encoding="utf-8"?>
<testsuites name="warren.load" tests="44" failures="0" errors="0" time="91.713">
  <testsuite errors="0" failures="0" name="warren.load.small" skipped="14" tests="44" time="91.713" hostname="controller" timestamp="2026-12-29T11:27:57">
    <properties>
      <property name="results" value="results/20261229-112759-3d71" />
      <property name="run_id" value="20261229-112759-3d71" />
      <property name="scenario" value="load" />
      <property name="scale" value="small" />
      <property name="services" value="50" />
      <property name="replicas" value="3" />
      <property name="seed" value="4168605085" />
      <property name="dialect" value="containers" />
      <property name="marks" value="simulator hollow shared-host" />
      <property name="program" value="simulator" />
      <property name="program_sha256" value="6b5c6349009e55bbef03297f459319ddf8f97b48de63ef8817a0c52fc1e40a8d" />
      <property name="managers" value="1" />
      <property name="workers" value="2" />
      <property name="verdict" value="pass" />
    </properties>
    <testcase name="load-small runs to its end" classname="warren.load.playbook" time="0.000" />
    <testcase name="preflight" time="2.557" classname="warren.load.phases" />
    <testcase name="lock" time="1.269" classname="warren.load.phases" />
    <testcase name="resources" time="3.122" classname="warren.load.phases" />
    <testcase name="plan" time="0.439" classname="warren.load.phases" />
    <testcase name="create" time="3.419" classname="warren.load.phases" />
    <testcase name="await" time="4.999" classname="warren.load.phases" />
    <testcase name="latency" time="67.942" classname="warren.load.phases" />
    <testcase name="cleanup" time="4.272" classname="warren.load.phases" />
    <testcase name="judge" time="1.989" classname="warren.load.phases" />
    <testcase name="report" time="1.705" classname="warren.load.phases">
      <system-out>pass: 19 of 19 objectives passed
Generator: fit to measure; send lag p99 0.888 ms, waited 2.94 ms/s for a CPU, pressure 0.963 %, longest stall 62 ms
150 of 150 containers were placed on one of 2 nodes.
The generator shared the CPU of its host with the managers.
DeleteService left 150 container records behind; they went away with the cluster.
The scheduler ran every 5 s.
The scheduler placed the load in 3.92 s, at 38.2 containers a second.
The memory trend of manager-1 is unknown: the load was steady for only 72 s, and a trend needs 300 s.
[[ATTACHMENT|results/20261229-112759-3d71/report.md]]
[[ATTACHMENT|results/20261229-112759-3d71/report.txt]]
[[ATTACHMENT|results/20261229-112759-3d71/results.json]]</system-out>
    </testcase>
    <testcase name="manager-memory: The resident memory of every manager stays within its target through the whole run." classname="warren.load.objectives" time="0.000">
      <system-out>value      63.7 MB (1 of 1 manager, most in cleanup after 2 s)
decided by point
samples    1
target     256 MB
acceptable 512 MB
critical   512 MB
level      target
verdict    pass
source     load testing guide, Performance Targets: Manager Memory; Test Scales: &lt; 512 MB at large
marks      simulator</system-out>
    </testcase>
    <testcase name="worker-memory: The resident memory of every worker, without its containers, stays within its target through the whole run." classname="warren.load.objectives" time="0.000">
      <skipped type="skipped" message="not judged: hollow workers are not Warren's program">value      not measured
target     128 MB
acceptable 256 MB
critical   256 MB
level      none
verdict    not judged
source     load testing guide, Performance Targets: Worker Memory
marks      simulator, hollow</skipped>
    </testcase>
    <testcase name="api-latency-p50: Half of all calls are answered fast, counted from the moment they were due." classname="warren.load.objectives" time="0.000">
      <system-out>value      2.12 ms (2.07 to 2.18, worth 277 calls)
decided by interval
interval   2.07 to 2.18 ms (95 %)
samples    1000
target     50 ms
acceptable 100 ms
critical   200 ms
level      target
verdict    pass
source     load testing guide, Performance Targets: API Latency (p50)
marks      simulator, shared-host</system-out>
    </testcase>
    <testcase name="api-latency-p99: Nearly all calls are answered fast, counted from the moment they were due." classname="warren.load.objectives" time="0.000">
      <system-out>value      4.6 ms (3.54 to 6.7, worth 555 calls, over 60 s, 12 scheduler ticks of 5 s)
decided by interval
interval   3.54 to 6.7 ms (95 %)
samples    1000
target     200 ms
acceptable 500 ms
critical   1000 ms
level      target
verdict    pass
source     load testing guide, Performance Targets: API Latency (p99)
marks      simulator, shared-host</system-out>
    </testcase>
    <testcase name="service-creation: Services are created fast enough." classname="warren.load.objectives" time="0.000">
      <system-out>value      311/s (277 to 346, worth 20 creates, probe services)
decided by interval
interval   277 to 346 1/s (95 %)
samples    20
target     1 1/s
acceptable 0.5 1/s
critical   0.5 1/s
level      target
verdict    pass
source     load testing guide, Performance Targets: Service Creation; Key Metrics: &gt; 1/s small, &gt; 0.5/s large
marks      simulator, shared-host</system-out>
    </testcase>
    <testcase name="scheduler-latency: Containers are assigned to nodes soon after their service was created." classname="warren.load.objectives" time="0.000">
      <system-out>value      4.97 s (of 20 containers, probe services)
decided by point
samples    20
target     5 s
acceptable 10 s
critical   30 s
level      target
verdict    pass
source     load testing guide, Performance Targets: Scheduler Latency; p99 of the leader's own stamps
marks      simulator</system-out>
    </testcase>
    <testcase name="cluster-size: The cluster carries enough nodes." classname="warren.load.objectives" time="0.000">
      <skipped type="skipped" message="not judged: passed at 2 nodes; larger sizes were not tested">value      2
decided by point
target     100 nodes
acceptable 50 nodes
critical   10 nodes
level      none
verdict    not judged
source     load testing guide, Performance Targets: Cluster Size
marks      simulator, hollow</skipped>
    </testcase>
    <testcase name="services-per-cluster: The cluster carries enough services." classname="warren.load.objectives" time="0.000">
      <skipped type="skipped" message="not judged: passed at 50 services; larger sizes were not tested">value      50
decided by point
target     1000 services
acceptable 500 services
critical   100 services
level      none
verdict    not judged
source     load testing guide, Performance Targets: Services per Cluster
marks      simulator, hollow</skipped>
    </testcase>
    <testcase name="containers-per-cluster: The cluster carries enough containers." classname="warren.load.objectives" time="0.000">
      <skipped type="skipped" message="not judged: passed at 150 containers; larger sizes were not tested">value      150
decided by point
target     10000 containers
acceptable 5000 containers
critical   1000 containers
level      none
verdict    not judged
source     load testing guide, Performance Targets: Tasks per Cluster
marks      simulator, hollow</skipped>
    </testcase>
    <testcase name="reads-during-create-p50: Half of the reads are answered fast while services are created." classname="warren.load.objectives" time="0.000">
      <system-out>value      4.24 ms (of 3 reads)
decided by point
samples    3
target     50 ms
acceptable 100 ms
critical   200 ms
level      target
verdict    pass
source     load testing guide, Performance Targets: API Latency (p50), under load
marks      simulator, shared-host</system-out>
    </testcase>
    <testcase name="reads-during-create-p99: Nearly all reads are answered fast while services are created." classname="warren.load.objectives" time="0.000">
      <system-out>value      7.58 ms (of 3 reads)
decided by point
samples    3
target     200 ms
acceptable 500 ms
critical   1000 ms
level      target
verdict    pass
source     load testing guide, Performance Targets: API Latency (p99), under load
marks      simulator, shared-host</system-out>
    </testcase>
    <testcase name="reads-during-delete-p50: Half of the reads are answered fast while services are deleted." classname="warren.load.objectives" time="0.000">
      <system-out>value      35.5 ms (of 4 reads)
decided by point
samples    4
target     50 ms
acceptable 100 ms
critical   200 ms
level      target
verdict    pass
source     load testing guide, Performance Targets: API Latency (p50), under load
marks      simulator, shared-host</system-out>
    </testcase>
    <testcase name="reads-during-delete-p99: Nearly all reads are answered fast while services are deleted." classname="warren.load.objectives" time="0.000">
      <system-out>value      42.4 ms (of 4 reads)
decided by point
samples    4
target     200 ms
acceptable 500 ms
critical   1000 ms
level      target
verdict    pass
source     load testing guide, Performance Targets: API Latency (p99), under load
marks      simulator, shared-host</system-out>
    </testcase>
    <testcase name="failed-creations: No service creation fails." classname="warren.load.objectives" time="0.000">
      <system-out>value      0
decided by point
target     0 creations
level      target
verdict    pass
source     load testing guide, Key Metrics: Failed Creations
marks      simulator</system-out>
    </testcase>
    <testcase name="list-average: A list of all services is answered fast on average." classname="warren.load.objectives" time="0.000">
      <system-out>value      2.23 ms (of 1000 calls)
decided by point
interval   2.08 to 2.57 ms (95 %)
samples    1000
target     100 ms
acceptable 100 ms
level      target
verdict    pass
source     load testing guide, Key Metrics: API Latency
marks      simulator, shared-host</system-out>
    </testcase>
    <testcase name="calls-answered: Every planned call is sent and answered; a latency counts only those that were." classname="warren.load.objectives" time="0.000">
      <system-out>value      1000
decided by point
target     1000 calls
level      target
verdict    pass
source     load testing guide, Overview: Cluster stability; without it, errors and unsent calls would hide behind percentiles
marks      simulator</system-out>
    </testcase>
    <testcase name="wrong-replies: Replies hold what was acknowledged." classname="warren.load.objectives" time="0.000">
      <system-out>value      0 (1055 checked)
decided by point
samples    1055
target     0 calls
level      target
verdict    pass
source     load testing guide, Overview: Cluster stability; without it, an empty list would count as a fast answer
marks      simulator</system-out>
    </testcase>
    <testcase name="calls-refused: No RPC refuses a valid call." classname="warren.load.objectives" time="0.000">
      <system-out>value      0
decided by point
target     0 calls
level      target
verdict    pass
source     an invariant of every run: a valid request gets an answer
marks      simulator</system-out>
    </testcase>
    <testcase name="writes-applied: Every acknowledged create and delete takes effect." classname="warren.load.objectives" time="0.000">
      <system-out>value      0
decided by point
target     0 services
level      target
verdict    pass
source     an invariant of every run: a write is acknowledged only once it is committed
marks      simulator</system-out>
    </testcase>
    <testcase name="containers-running: Every container that was asked for runs before the deadline, and goes on running until its service is deleted, except during a fault." classname="warren.load.objectives" time="0.000">
      <system-out>value      150
decided by point
target     150 containers
level      target
verdict    pass
source     load testing guide, Overview: Cluster stability; Troubleshooting: Services created but tasks not scheduled
marks      simulator, hollow</system-out>
    </testcase>
    <testcase name="containers-stable: Each service keeps exactly its containers." classname="warren.load.objectives" time="0.000">
      <system-out>value      0
decided by point
target     0 containers
level      target
verdict    pass
source     an invariant of every run: a healthy container needs no replacement
marks      simulator, hollow</system-out>
    </testcase>
    <testcase name="containers-died: No container ends before its service is deleted, other than by a fault of the run." classname="warren.load.objectives" time="0.000">
      <skipped type="skipped" message="not judged: hollow workers run no containers">value      not measured
target     0 containers
level      none
verdict    not judged
source     load testing guide, Overview: Cluster stability; what containerd on the workers' hosts saw, or Warren's records
marks      simulator</skipped>
    </testcase>
    <testcase name="containerd-answers: On the host of every worker containerd answers through the whole run." classname="warren.load.objectives" time="0.000">
      <skipped type="skipped" message="not judged: hollow workers need no containerd">value      not measured
target     0 nodes
level      none
verdict    not judged
source     Warren's workers go on without containerd, and go on reporting what it ran
marks      simulator</skipped>
    </testcase>
    <testcase name="process-stability: No manager and no worker process crashes or is started again during the run." classname="warren.load.objectives" time="0.000">
      <system-out>value      0 (1 of 1 process)
decided by point
target     0 processes
level      target
verdict    pass
source     load testing guide, Best Practices: Check stability - Ensure processes don't crash or restart
marks      simulator, hollow</system-out>
    </testcase>
    <testcase name="memory-bounded: Once all containers run, the memory of managers and workers does not keep growing." classname="warren.load.objectives" time="0.000">
      <skipped type="skipped" message="not judged: the load was not steady for long enough to measure a trend (see the findings)">value      not measured
target     4 MB/min
acceptable 4 MB/min
level      none
verdict    not judged
source     load testing guide, High memory usage: memory should stabilize after initial service creation, and not continuously grow
marks      simulator</skipped>
    </testcase>
    <testcase name="no-leftover: Nothing of the run is left on the cluster after cleanup." classname="warren.load.objectives" time="0.000">
      <system-out>value      0
decided by point
target     0 records
level      target
verdict    pass
source     load testing guide, After Load Tests: clean up; Warren keeps container records of deleted services
marks      simulator</system-out>
    </testcase>
    <testcase name="left-on-hosts: No container of the run is left on a worker's host after cleanup, neither running nor stopped." classname="warren.load.objectives" time="0.000">
      <skipped type="skipped" message="not judged: hollow workers run no containers">value      not measured
target     0 containers
level      none
verdict    not judged
source     load testing guide, After Load Tests: clean up; Warren forgets containers that its hosts still have
marks      simulator</skipped>
    </testcase>
    <testcase name="worker-spread: Containers are spread over the workers." classname="warren.load.objectives" time="0.000">
      <skipped type="skipped" message="not judged: 100 % (2 workers) misses &lt;= 60 %; set warren_load_all_targets=true to judge it">value      100 % (2 workers)
decided by point
target     60 %
acceptable 60 %
level      none
verdict    not judged
source     Warren's test/e2e/load_test.go: at most 60 % on one node
marks      simulator</skipped>
    </testcase>
    <testcase name="delete-p99: Nearly all deletes are acknowledged quickly." classname="warren.load.objectives" time="0.000">
      <skipped type="skipped" message="not judged: 50.5 ms (of 50 deletes) meets &lt; 1000 ms; set warren_load_all_targets=true to judge it">value      50.5 ms (of 50 deletes)
decided by point
samples    50
target     1000 ms
acceptable 1000 ms
level      none
verdict    not judged
source     performance benchmarking guide: service delete p99 &lt; 1 s
marks      simulator, shared-host</skipped>
    </testcase>
    <testcase name="manager-cpu: The mean CPU use of every manager is within its target." classname="warren.load.objectives" time="0.000">
      <skipped type="skipped" message="not judged: 3.27 % (of one core) meets &lt; 50 %; set warren_load_all_targets=true to judge it">value      3.27 % (of one core)
decided by point
target     50 %
acceptable 50 %
level      none
verdict    not judged
source     performance benchmarking guide: manager CPU &lt; 50 %
marks      simulator</skipped>
    </testcase>
    <testcase name="worker-cpu: The mean CPU use of every worker, without its containers, is within its target." classname="warren.load.objectives" time="0.000">
      <skipped type="skipped" message="not judged: hollow workers are not Warren's program">value      not measured
target     30 %
acceptable 30 %
level      none
verdict    not judged
source     performance benchmarking guide: worker CPU &lt; 30 %
marks      simulator, hollow</skipped>
    </testcase>
    <testcase name="raft-apply-p99: Nearly all Raft log entries are applied quickly." classname="warren.load.objectives" time="0.000">
      <skipped type="skipped" message="not judged: 4.95 ms (0 to 5, 144 log entries) meets &lt; 200 ms; set warren_load_all_targets=true to judge it">value      4.95 ms (0 to 5, 144 log entries)
decided by interval
interval   0 to 5 ms (95 %)
target     200 ms
acceptable 200 ms
level      none
verdict    not judged
source     performance benchmarking guide: Raft apply p99 &lt; 200 ms
marks      simulator</skipped>
    </testcase>
    <testcase name="reconciliation-p99: Nearly all reconciliation cycles finish quickly." classname="warren.load.objectives" time="0.000">
      <skipped type="skipped" message="not judged: 0.00472 s (0 to 0.005, 9 cycles) meets &lt; 20 s; set warren_load_all_targets=true to judge it">value      0.00472 s (0 to 0.005, 9 cycles)
decided by interval
interval   0 to 0.005 s (95 %)
target     20 s
acceptable 20 s
level      none
verdict    not judged
source     performance benchmarking guide: reconciliation cycle p99 &lt; 20 s
marks      simulator</skipped>
    </testcase>
  </testsuite>
</testsuites>
