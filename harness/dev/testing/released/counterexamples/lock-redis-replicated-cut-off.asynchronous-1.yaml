# mutual-exclusion is violated: c2 took the lock (c2#1.3), when c1 (c1#1.1) held it and had 1841 ms of its lease left.
format: 1
description: "a primary that only the sentinel cannot reach is replaced and does not know it, so two primaries grant the lock"
protocol: lock-redis-replicated
options: { fencing: false, try: 100ms, back-off: 20ms..80ms, patience: 30s, wait: 0, down-after: 300ms }
nodes: { redis: [redis1, redis2], sentinel: [sentinel], resource: 0 }
clients: { names: [c1, c2], target: any, role: redis, try: 100ms, timeout: 20s, retry: false }
workload:
  lock: { operations: 16, within: 5s, lease: 2s, hold: 200ms..1s, write: resource }
network: { latency: 3ms, loss: 0%, duplicate: 0% }
settle: 10s
check: [mutual-exclusion]
expect: { violation: mutual-exclusion }
seed: 11000034
heal: 300ms
faults:
  - { name: unseen, partition: [[redis1], [sentinel]], direction: in, at: 0s, for: 314ms }
plan: []
