# mutual-exclusion is violated: The lock was granted to c1 (c1#1.1), when c2 (c2#1.1) had 4850 ms of its lease left and had not released it.
format: 1
description: a server that keeps the lock in memory restarts within the lease and gives it to a second client
protocol: lock-redis
mutant: lock-only-in-memory
options: { fencing: false, try: 100ms, back-off: 20ms..80ms, patience: 30s }
nodes: { redis: [redis], resource: 0 }
clients: { names: [c1, c2], target: any, role: redis, try: 100ms, timeout: 20s, retry: false }
workload:
  lock: { operations: 12, within: 12s, lease: 5s, hold: 500ms..2s, write: resource }
network: { latency: 3ms, loss: 0%, duplicate: 0% }
settle: 20s
check: [mutual-exclusion, no-lost-write]
expect: { violation: mutual-exclusion }
seed: 1
heal: 1.6s
faults:
  - { name: restart, crash: redis, when: { fact: acquired, nth: 1 }, for: 1ms }
plan:
  - { id: o2, client: c2, at: 1.5s, f: use, lease: 5000, hold: 1, write: resource, value: 1 }
