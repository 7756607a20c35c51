# no-lost-write is violated: resource accepted the write of 1 under c1#1.1, the 1st to take the lock, after that of 2 under c2#1.1, the 2nd to take the lock: the newer write is lost.
format: 1
description: a holder that sleeps past its lease wakes up and writes
protocol: lock-redis
options: { fencing: false, try: 100ms, back-off: 20ms..80ms, patience: 30s }
nodes: { redis: [redis], resource: [resource] }
clients: { names: [c1, c2], target: any, role: redis, try: 100ms, timeout: 20s, retry: false }
workload:
  lock: { operations: 20, within: 60s, lease: 5s, hold: 100ms..1s, write: resource }
network: { latency: 3ms, loss: 0%, duplicate: 0% }
settle: 10s
check: [mutual-exclusion, no-lost-write]
expect: { violation: no-lost-write }
seed: 2
heal: 10.509001s
faults:
  - { name: nap, pause: holder, when: { fact: acquired, nth: 1 }, for: 6s }
plan:
  - { id: o2, client: c1, at: 4.5s, f: use, lease: 5000, hold: 0, write: resource, value: 1 }
  - { id: o3, client: c2, at: 10s, f: use, lease: 5000, hold: 2, write: resource, value: 2 }
