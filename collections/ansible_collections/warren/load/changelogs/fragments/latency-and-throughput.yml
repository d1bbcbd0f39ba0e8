---
minor_changes:
  - "api-throughput - playbook for the API Throughput Test of Warren's load testing guide: 1000 calls at concurrency 10, 10 clients x 100 calls, the
    highest rate, and beside it planned arrivals at half of it, which are what is judged (module ``throughput``)."
  - create - creates can be planned at a rate (``warren_load_create_rate``), with the concurrency as their bound.
  - create - a create that was cut off has an entry of its own in the journal.
  - latency - several methods with weights, reads and writes that change nothing (``warren_load_latency_methods``), each with numbers of its own.
  - latency - a closed loop (``warren_load_latency_concurrency``); it has no response times and is not judged.
  - latency - 1000 calls at scale small; 3000 from medium on, at 25/s, so that they take in several ticks of Warren's scheduler.
  - results - intervals around percentiles no longer take calls that follow each other for independent; ``effective`` says how many independent
    ones they are worth.
  - objectives - a percentile whose slow calls came in a few bursts has no bound; it passes if its largest call is within the limit, with a note.
