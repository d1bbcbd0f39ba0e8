---
# The small load of qualify.yml. Its services differ, so that a write to one of them shows in no other by chance.
# All have the run's image. The first one's name is the beginning of the second one's.
- {replicas: 2, env: {ROLE: web}, bystander: true, temporary: true, _limits: 1}
- {env: {ROLE: web-api, PORT: "8080"}, bystander: true, _limits: 2}
- {replicas: 1, bystander: true, _limits: 3}
- {mode: global, env: {ROLE: agent}, bystander: true, _limits: 4}
- {replicas: 2, env: {ROLE: cache, OPTIONS: size=64 policy=lru}, _limits: 5}
- {replicas: 3, env: {ROLE: queue}, _limits: 6}
- {replicas: 3, env: {ROLE: search, SHARDS: "4"}, _limits: 7}
- {replicas: 4, env: {ROLE: mail}, _limits: 8}
- {replicas: 5, env: {ROLE: batch, LOG_LEVEL: debug}, _limits: 9}
- {replicas: 5, _limits: 10}
