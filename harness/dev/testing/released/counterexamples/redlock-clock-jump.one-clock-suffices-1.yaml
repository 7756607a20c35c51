# mutual-exclusion is violated: c2 took the lock (c2#1.1), when c1 (c1#1.1) held it and had 3893 ms of its lease left.
format: 1
description: "the clocks of three servers in five jump over the rest of a lease, so a majority gives the lock to a second client while the first still counts on it"
protocol: redlock
mutant: expires-by-the-wall-clock
options: { fencing: false, try: 100ms, back-off: 20ms..80ms, patience: 30s, restart-delay: 0s }
nodes: { redis: [redis3], resource: 0 }
clients: { names: [c1, c2], target: any, role: redis, try: 100ms, timeout: 20s, retry: false }
workload:
  lock: { operations: 20, within: 20s, lease: 5s, hold: 500ms..2s, write: resource }
network: { latency: 3ms, loss: 0%, duplicate: 0% }
settle: 10s
check: [mutual-exclusion, no-lost-write]
expect: { violation: mutual-exclusion }
seed: 1
heal: 4s
faults:
  - { name: jump, clock-jump: redis3, by: 6s, when: { fact: acquired, by: c1, nth: 1 } }
plan:
  - { id: o4, client: c1, at: 3s, f: use, lease: 5000, hold: 1981, write: resource, value: 1 }
