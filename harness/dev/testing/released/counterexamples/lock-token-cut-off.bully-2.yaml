# mutual-exclusion is violated: c2 took the lock (c2#1.1), when c1 (c1#1.1) held it and had 381 ms of its lease left.
format: 1
description: "the coordinator is cut off from the other servers and not from its clients, while the others elect another one"
protocol: lock-token
mutant: bully
options: { fencing: true, longest-lease: 500ms, reign: 300ms, heartbeat: 60ms, election-timeout: 350ms..700ms, silent: 500ms, try: 100ms, back-off: 20ms..80ms, patience: 30s }
nodes: { server: [server2, server3], resource: 0 }
clients: { names: [c1, c2], target: any, role: server, try: 100ms, timeout: 20s, retry: false }
workload:
  lock: { operations: 20, within: 8s, lease: 500ms, hold: 100ms..400ms, write: resource }
network: { latency: 3ms, loss: 0%, duplicate: 0% }
settle: 6s
check: [mutual-exclusion]
expect: { violation: mutual-exclusion }
seed: 4000014
heal: 2.93s
faults:
  - { name: cut-off, hold: coordinator, clients: keep, at: 2s, for: 1.001s }
plan:
  - { id: o4, client: c1, at: 2.926s, f: use, lease: 500, hold: 201, write: resource, value: 1 }
