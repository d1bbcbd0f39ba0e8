---
minor_changes:
  - The warning about a damaged journal names the field that is wrong.
bugfixes:
  - The history of a miss quotes only errors that were logged in its own time, and none about another service or
    container. The sampler therefore records the size of each log as ``log_bytes`` in ``metrics.csv``.
  - If Warren creates too many containers and then stops them, the problem names the surplus first. Its example and its
    history are of the same service.
  - Killed containers whose exit Warren does not notice are reported once. A step that gives up on containers or on a
    rollout is no longer repeated as a failed phase.
  - The state in which Warren lists the containers of a crashed worker is no second problem.
  - A red row of the scorecard repeats the title of its problem if that is short, because the title names the cause.
