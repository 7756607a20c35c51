# mutual-exclusion is violated: c1 took the lock (c1#1.2), when c2 (c2#1.1) held it and had 4504 ms of its lease left.
format: 1
description: "with two replicas, one of which has acknowledged the lock, the other one is promoted because the sentinel does not reach the first"
protocol: lock-redis-replicated
options: { fencing: false, try: 100ms, back-off: 20ms..80ms, patience: 30s, wait: 1, down-after: 300ms }
nodes: { redis: [redis1, redis2, redis3], sentinel: [sentinel], resource: 0 }
clients: { names: [c1, c2], target: any, role: redis, try: 100ms, timeout: 20s, retry: false }
workload:
  lock: { operations: 12, within: 3s, lease: 5s, hold: 500ms..2s, write: resource }
network: { latency: 3ms, loss: 0%, duplicate: 0% }
settle: 20s
check: [mutual-exclusion]
expect: { violation: mutual-exclusion }
seed: 8000029
heal: 658ms
faults:
  - { name: behind, hold: redis1 -> redis3, at: 0s, for: 751ms }
  - { name: dies-knowing, crash: redis1, when: { fact: acquired, nth: 1 }, for: 300ms }
  - { name: out-of-sight, hold: redis2 -> sentinel, when: { fact: acquired, nth: 1 }, for: 376ms }
plan:
  - { id: o1, client: c2, at: 300ms, f: use, lease: 5000, hold: 1195, write: resource, value: 1 }
