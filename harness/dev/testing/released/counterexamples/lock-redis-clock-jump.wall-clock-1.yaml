# mutual-exclusion is violated: The lock was granted to c2 (c2#1.1), when c1 (c1#1.1) had 4600 ms of its lease left and had not released it.
format: 1
description: "the wall clock of the server jumps over the rest of a lease, so the lock is given to a second client while the first still counts on it"
protocol: lock-redis
mutant: expires-by-the-wall-clock
options: { fencing: false, try: 100ms, back-off: 20ms..80ms, patience: 30s }
nodes: { redis: [redis], resource: 0 }
clients: { names: [c1, c2], target: any, role: redis, try: 100ms, timeout: 20s, retry: false }
workload:
  lock: { operations: 20, within: 20s, lease: 5s, hold: 100ms..2s, write: resource }
network: { latency: 3ms, loss: 0%, duplicate: 0% }
settle: 10s
check: [mutual-exclusion]
expect: { violation: mutual-exclusion }
seed: 1
heal: 2s
faults:
  - { name: jump, clock-jump: redis, by: 6s, when: { fact: acquired, nth: 1 } }
plan:
  - { id: o1, client: c1, at: 1.6s, f: use, lease: 5000, hold: 1026, write: resource, value: 1 }
