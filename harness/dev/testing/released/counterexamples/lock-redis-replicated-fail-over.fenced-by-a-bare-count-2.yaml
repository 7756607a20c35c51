# tokens-differ is violated: c1#2.1 took the lock with the token 1, as c1#1.1 had.
format: 1
description: "the primary dies with a lock of which its replica has not heard, so the replica that takes its place gives it to the next"
protocol: lock-redis-replicated
mutant: tokens-without-epochs
options: { fencing: true, try: 100ms, back-off: 20ms..80ms, patience: 30s, wait: 0, down-after: 300ms }
nodes: { redis: [redis1, redis2], sentinel: [sentinel], resource: 0 }
clients: { names: [c1], target: any, role: redis, try: 100ms, timeout: 20s, retry: false }
workload:
  lock: { operations: 12, within: 3s, lease: 5s, hold: 100ms..2s, write: resource }
network: { latency: 3ms, loss: 0%, duplicate: 0% }
settle: 20s
check: [no-lost-write, tokens-differ]
expect: { violation: tokens-differ }
seed: 2
heal: 600ms
faults:
  - { name: dies-knowing, crash: redis1, before: { send: replicate, nth: 1 }, for: 314ms }
plan:
  - { id: o5, client: c1, at: 200ms, f: use, lease: 5000, hold: 1, write: resource, value: 1 }
