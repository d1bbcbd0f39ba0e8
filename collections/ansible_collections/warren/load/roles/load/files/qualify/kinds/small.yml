---
# The small load of qualify.yml. Its services differ, so that a write to one of them shows in no other by chance.
# All have the run's image. The first one's name is the beginning of the second one's.
- {replicas: 2, env: {ROLE: web}, bystander: true, temporary: true}
- {env: {ROLE: web-api, PORT: "8080"}, bystander: true}
- {replicas: 1, bystander: true}
- {mode: global, env: {ROLE: agent}, bystander: true}
- {replicas: 2, env: {ROLE: cache, OPTIONS: size=64 policy=lru}}
- {replicas: 3, env: {ROLE: queue}}
- {replicas: 3, env: {ROLE: search, SHARDS: "4"}}
- {replicas: 4, env: {ROLE: mail}}
- {replicas: 5, env: {ROLE: batch, LOG_LEVEL: debug}}
- {replicas: 5}
