---
# The JUnit cases of commit 7f81323. The case of an objective is named "id: text".
objectives:
  manager-memory: The resident memory of every manager stays within its target through the whole run.
  worker-memory: The resident memory of every worker, without its containers, stays within its target through the whole run.
  api-latency-p50: Half of all calls are answered fast, counted from the moment they were due.
  api-latency-p99: Nearly all calls are answered fast, counted from the moment they were due.
  write-latency-p50: Half of all writes are committed fast, counted from the moment they were due.
  write-latency-p99: Nearly all writes are committed fast, counted from the moment they were due.
  service-creation: Services are created fast enough.
  scheduler-latency: Containers are assigned to nodes soon after their service was created.
  schedule-p95: Nearly all containers of a burst are assigned to a node within one tick of the scheduler.
  schedule-rate: The scheduler places the containers of a burst fast enough.
  create-p99: Creates that come all at once are acknowledged soon.
  start-p99: The containers of a burst run soon after their service was created.
  cluster-size: The cluster carries enough nodes.
  services-per-cluster: The cluster carries enough services.
  containers-per-cluster: The cluster carries enough containers.
  failed-creations: No service creation fails.
  list-average: A list of all services is answered fast on average.
  calls-answered: Every planned call is sent and answered; a latency counts only those that were.
  containers-running: Every container that was asked for runs before the deadline, and goes on running until its service is deleted, except during a fault.
  containers-died: No container ends before its service is deleted, other than by a fault of the run.
  containerd-answers: On the host of every worker containerd answers through the whole run.
  process-stability: No manager and no worker process crashes or is started again during the run.
  memory-bounded: Once all containers run, the memory of managers and workers does not keep growing.
  memory-plateau: While the load is held, the memory of managers and workers does not keep growing.
  goroutines-plateau: While the load is held, the goroutines of managers and workers do not keep growing in number.
  files-plateau: While the load is held, the open files and connections of managers and workers do not keep growing in number.
  load-held: While the load is held, its containers keep running.
  looks-answered: While the load is held, some manager always answers who looks.
  churn-failures: While services are replaced, no creation fails.
  leaked-records: A deleted service leaves no container record behind.
  leaked-services: A deleted service is gone.
  leaked-containers: The containers of a deleted service neither run any more nor does containerd know them.
  leaked-heap: What managers and workers hold in memory does not grow with the services that came and went.
  leaked-goroutines: Goroutines do not grow in number with the services that came and went.
  leaked-files: Open files and connections do not grow in number with the services that came and went.
  leaked-database: The database of a manager does not grow with the services that came and went.
  no-leftover: Nothing of the run is left on the cluster after cleanup.
  left-on-hosts: No container of the run is left on a worker's host after cleanup, neither running nor stopped.
  lost-writes: After the fault every acknowledged create is there once, and no refused one is.
  wrong-target: The fault hit the manager that was the leader at that moment.
  failover-election: After the loss of the leader another manager leads soon.
  write-outage: Without the leader nothing can be written for a short time only.
  writes-recovered: However long writes are refused, they are acknowledged again.
  read-outage: Managers that were not hit answer reads throughout.
  worker-undetected: A worker that is silent for long is taken for down.
  worker-detection: A worker that is gone is taken for down soon.
  replicas-restored: Every replica that was on the lost worker runs elsewhere soon.
  replicas-missing: In the end every replica runs on a worker that is there.
scenarios:
  load:
    phases:
      [preflight, lock, plan, create, await, latency, cleanup, resources, judge, report]
    objectives:
      [manager-memory, worker-memory, api-latency-p50, api-latency-p99, write-latency-p50, write-latency-p99, service-creation, scheduler-latency,
       cluster-size, services-per-cluster, containers-per-cluster, failed-creations, list-average, calls-answered, containers-running,
       containers-died, containerd-answers, process-stability, memory-bounded, no-leftover, left-on-hosts]
  api-throughput:
    phases:
      [preflight, lock, plan, create, await, throughput, cleanup, resources, judge, report]
    objectives:
      [manager-memory, worker-memory, api-latency-p50, api-latency-p99, write-latency-p50, write-latency-p99, service-creation, scheduler-latency,
       cluster-size, services-per-cluster, containers-per-cluster, failed-creations, list-average, calls-answered, containers-running,
       containers-died, containerd-answers, process-stability, memory-bounded, no-leftover, left-on-hosts]
  scheduler-burst:
    phases:
      [preflight, lock, plan, create, await, cleanup, resources, judge, report]
    objectives:
      [manager-memory, worker-memory, service-creation, scheduler-latency, schedule-p95, schedule-rate, create-p99, start-p99, failed-creations,
       containers-running, containers-died, containerd-answers, process-stability, no-leftover, left-on-hosts]
  leader-loss:
    phases:
      [preflight, lock, plan, create, probe, faults, recovery, audit_writes, cleanup, resources, judge, report]
    objectives:
      [manager-memory, worker-memory, containers-running, containers-died, containerd-answers, no-leftover, left-on-hosts, lost-writes, wrong-target,
       failover-election, write-outage, writes-recovered, read-outage, replicas-missing]
  worker-loss:
    phases:
      [preflight, lock, plan, create, probe, faults, recovery, audit_writes, cleanup, resources, judge, report]
    objectives:
      [manager-memory, worker-memory, containers-running, containers-died, containerd-answers, no-leftover, left-on-hosts, lost-writes,
       writes-recovered, worker-undetected, worker-detection, replicas-restored, replicas-missing]
  soak:
    phases:
      [preflight, lock, plan, create, await, hold, latency, cleanup, resources, judge, report]
    objectives:
      [manager-memory, worker-memory, api-latency-p50, api-latency-p99, write-latency-p50, write-latency-p99, service-creation, scheduler-latency,
       cluster-size, services-per-cluster, containers-per-cluster, failed-creations, list-average, calls-answered, containers-running,
       containers-died, containerd-answers, process-stability, memory-plateau, goroutines-plateau, files-plateau, load-held, looks-answered,
       churn-failures, no-leftover, left-on-hosts]
  leak-detection:
    phases:
      [preflight, lock, plan, create, await, settle, cleanup, resources, judge, report]
    objectives:
      [manager-memory, worker-memory, service-creation, scheduler-latency, failed-creations, containers-running, containers-died, containerd-answers,
       process-stability, leaked-records, leaked-services, leaked-containers, leaked-heap, leaked-goroutines, leaked-files, leaked-database,
       no-leftover, left-on-hosts]
