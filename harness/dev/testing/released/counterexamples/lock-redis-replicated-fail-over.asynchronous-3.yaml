# mutual-exclusion is violated: c2 took the lock (c2#1.2), when c1 (c1#1.1) held it and had 4477 ms of its lease left.
format: 1
description: "the primary dies with a lock of which its replica has not heard, so the replica that takes its place gives it to the next"
protocol: lock-redis-replicated
options: { fencing: false, try: 100ms, back-off: 20ms..80ms, patience: 30s, wait: 0, down-after: 300ms }
nodes: { redis: [redis1, redis2], sentinel: [sentinel], resource: 0 }
clients: { names: [c1, c2], target: any, role: redis, try: 100ms, timeout: 20s, retry: false }
workload:
  lock: { operations: 12, within: 3s, lease: 5s, hold: 100ms..2s, write: resource }
network: { latency: 3ms, loss: 0%, duplicate: 0% }
settle: 20s
check: [mutual-exclusion]
expect: { violation: mutual-exclusion }
seed: 3
heal: 400ms
faults:
  - { name: dies-knowing, crash: redis1, before: { send: replicate, nth: 1 }, for: 350ms }
plan:
  - { id: o1, client: c1, at: 40ms, f: use, lease: 5000, hold: 1366, write: resource, value: 1 }
