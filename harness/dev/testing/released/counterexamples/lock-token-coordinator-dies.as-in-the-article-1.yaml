# mutual-exclusion is violated: c2 took the lock (c2#1.1), when c1 (c1#1.1) held it and had 1375 ms of its lease left.
format: 1
description: "the coordinator dies while a client holds the token, and its successor does not know who has it"
protocol: lock-token
mutant: seed-article
options: { fencing: true, longest-lease: 2s, reign: 300ms, heartbeat: 60ms, election-timeout: 350ms..700ms, silent: 500ms, try: 100ms, back-off: 20ms..80ms, patience: 30s }
nodes: { server: [server2], resource: 0 }
clients: { names: [c1, c2], target: any, role: server, try: 100ms, timeout: 20s, retry: false }
workload:
  lock: { operations: 12, within: 6s, lease: 2s, hold: 500ms..1500ms, write: resource }
network: { latency: 3ms, loss: 0%, duplicate: 0% }
settle: 20s
check: [mutual-exclusion]
expect: { violation: mutual-exclusion }
seed: 2000007
heal: 1.45s
faults:
  - { name: dies-knowing, crash: coordinator, when: { fact: acquired, nth: 1 }, for: 1ms }
plan:
  - { id: o4, client: c1, at: 870ms, f: use, lease: 2000, hold: 694, write: resource, value: 1 }
