# mutual-exclusion is violated: c2 took the lock (c2#1.1), when c1 (c1#1.1) held it and had 4693 ms of its lease left.
format: 1
description: "a server restarts empty after it has made the first client's majority, and makes a second one with those that the first could not reach"
protocol: redlock
mutant: restarts-empty
options: { fencing: false, try: 100ms, back-off: 20ms..80ms, patience: 30s, restart-delay: 0s }
nodes: { redis: [redis3], resource: 0 }
clients: { names: [c1, c2], target: any, role: redis, try: 100ms, timeout: 20s, retry: false }
workload:
  lock: { operations: 20, within: 20s, lease: 5s, hold: 500ms..2s, write: resource }
network: { latency: 3ms, loss: 0%, duplicate: 0% }
settle: 20s
check: [mutual-exclusion, no-lost-write]
expect: { violation: mutual-exclusion }
seed: 1
heal: 3.2s
faults:
  - { name: restart, crash: redis3, when: { fact: acquired, by: c1, nth: 1 }, for: 1ms }
plan:
  - { id: o4, client: c1, at: 3s, f: use, lease: 5000, hold: 1981, write: resource, value: 1 }
