# liveness is violated: c1 (asking: use the lock for 100ms, write 1000001) was not answered within 6s after everything had healed at 1.5s
format: 1
description: "a client dies with the token, which nobody else can give back"
protocol: lock-token
mutant: seed-article
options: { fencing: true, longest-lease: 1s, reign: 300ms, heartbeat: 60ms, election-timeout: 350ms..700ms, silent: 500ms, try: 100ms, back-off: 20ms..80ms, patience: 30s }
nodes: { server: [server1], resource: 0 }
clients: { names: [c1], target: any, role: server, try: 100ms, timeout: 20s, retry: false }
workload:
  lock: { operations: 12, within: 6s, lease: 1s, hold: 100ms..500ms, write: resource }
network: { latency: 3ms, loss: 0%, duplicate: 0% }
settle: 6s
check: [invariants]
expect: { violation: liveness }
seed: 4000013
heal: 1.5s
faults:
  - { name: dies-holding, crash: holder, when: { fact: acquired, nth: 1 }, for: 1ms }
plan:
  - { id: o11, client: c1, at: 1s, f: use, lease: 1000, hold: 1, write: resource, value: 1 }
