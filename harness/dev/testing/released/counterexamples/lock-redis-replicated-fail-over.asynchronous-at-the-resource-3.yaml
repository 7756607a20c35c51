# no-lost-write is violated: resource accepted the write of 1 under c1#1.1, the 1st to take the lock, after that of 2 under c2#1.2, the 2nd to take the lock: the newer write is lost.
format: 1
description: "the primary dies with a lock of which its replica has not heard, so the replica that takes its place gives it to the next"
protocol: lock-redis-replicated
options: { fencing: false, try: 100ms, back-off: 20ms..80ms, patience: 30s, wait: 0, down-after: 300ms }
nodes: { redis: [redis1, redis2], sentinel: [sentinel], resource: [resource] }
clients: { names: [c1, c2], target: any, role: redis, try: 100ms, timeout: 20s, retry: false }
workload:
  lock: { operations: 12, within: 3s, lease: 5s, hold: 100ms..2s, write: resource }
network: { latency: 3ms, loss: 0%, duplicate: 0% }
settle: 20s
check: [no-lost-write]
expect: { violation: no-lost-write }
seed: 3
heal: 1.395001s
faults:
  - { name: dies-knowing, crash: redis1, before: { send: replicate, nth: 1 }, for: 376ms }
plan:
  - { id: o1, client: c1, at: 20ms, f: use, lease: 5000, hold: 1366, write: resource, value: 1 }
  - { id: o3, client: c2, at: 1s, f: use, lease: 5000, hold: 0, write: resource, value: 2 }
