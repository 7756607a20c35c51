# mutual-exclusion is violated: c1 took the lock (c1#1.2), when c2 (c2#3.1) held it and had 882 ms of its lease left.
format: 1
description: a replica whose wall clock is ahead must not let a lock run out early when it takes over
protocol: lock-redis-replicated
mutant: copies-the-moment
options: { fencing: false, try: 100ms, back-off: 20ms..80ms, patience: 30s, wait: 1, down-after: 300ms }
nodes: { redis: [redis1, redis2], sentinel: [sentinel], resource: 0 }
clients: { names: [c1, c2], target: any, role: redis, try: 100ms, timeout: 20s, retry: false }
workload:
  lock: { operations: 20, within: 10s, lease: 2s, hold: 500ms..1500ms, write: resource }
network: { latency: 3ms, loss: 0%, duplicate: 0% }
settle: 8s
check: [invariants]
expect: { violation: mutual-exclusion }
seed: 1000004
heal: 3s
faults:
  - { name: clock-offset-1, clock-offset: redis2, by: 1s, at: 0s }
  - { name: crash-1, crash: redis1, when: { fact: acquired, nth: 3 }, for: 314ms }
plan:
  - { id: o1, client: c2, at: 1ms, f: use, lease: 2000, hold: 1063, write: resource, value: 1 }
  - { id: o2, client: c2, at: 1s, f: use, lease: 2000, hold: 886, write: resource, value: 2 }
  - { id: o4, client: c2, at: 1s, f: use, lease: 2000, hold: 1097, write: resource, value: 3 }
