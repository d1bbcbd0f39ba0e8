---
bugfixes:
  - A churn cycle costs the same late in a soak as early. Each step reads the journal once, and keeps only the services
    that still exist or went recently.
  - The steps that time calls no longer keep the container lists that they poll, and nor does the wait for a recovery.
  - The cleanup judges a soak of 72 hours with churn in full. With ``tell_containers``, its result has at most 20000
    containers of the services that were replaced without incident; the others are in ``earlier-containers.jsonl.gz``
    in the run's folder.
  - A host's sampler records up to 3 million container events instead of 200000, which a soak with churn exceeded.
