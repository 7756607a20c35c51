# mutual-exclusion is violated: The lock was granted to c2 (c2#2.1), when c1 (c1#1.1) had 4997 ms of its lease left and had not released it.
format: 1
description: a holder that sleeps past its lease must not overwrite the next holder
protocol: lock-redis
mutant: seed-article
options: { fencing: false, try: 100ms, back-off: 20ms..80ms, patience: 30s }
nodes: { redis: [redis], resource: 0 }
clients: { names: [c1, c2], target: any, role: redis, try: 100ms, timeout: 20s, retry: false }
workload:
  lock: { operations: 20, within: 60s, lease: 5s, hold: 100ms..1s, write: resource }
network: { latency: 1ms..5ms, loss: 0%, duplicate: 0% }
settle: 10s
check: [mutual-exclusion, no-lost-write]
expect: { violation: mutual-exclusion }
seed: 59000184
heal: 11.101532s
faults:
  - { name: nap, pause: holder, when: { fact: acquired, nth: 1 }, for: 3.501s }
plan:
  - { id: o2, client: c2, at: 8s, f: use, lease: 1, hold: 0, write: resource, value: 1 }
