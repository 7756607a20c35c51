# mutual-exclusion is violated: The lock was granted to c2 (c2#1.1), when c1 (c1#1.1) had 1900 ms of its lease left and had not released it.
format: 1
description: an administrator sets the wall clock of the lock server
protocol: lock-redis
mutant: expires-by-the-wall-clock
options: { fencing: false, try: 100ms, back-off: 20ms..80ms, patience: 30s }
nodes: { redis: [redis], resource: 0 }
clients: { names: [c1, c2], target: any, role: redis, try: 100ms, timeout: 20s, retry: false }
workload:
  lock: { operations: 30, within: 10s, lease: 2s, hold: 100ms..500ms, write: resource }
network: { latency: 3ms, loss: 0%, duplicate: 0% }
settle: 5s
check: [invariants]
expect: { violation: mutual-exclusion }
seed: 2
heal: 3s
faults:
  - { name: clock-jump-1.3, clock-jump: redis, by: 2.454448s, at: 3s }
plan:
  - { id: o4, client: c1, at: 2.9s, f: use, lease: 2000, hold: 241, write: resource, value: 1 }
