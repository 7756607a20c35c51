# liveness is violated: c1 (asking: use the lock for 100ms, write 1000001) was not answered within 8s after everything had healed at 4s
format: 1
description: "a customer dies, holding the lock or waiting for it"
protocol: lock-ticket
mutant: waits-for-the-dead
options: { fencing: true, silent: 500ms, try: 100ms, back-off: 20ms..80ms, patience: 30s }
nodes: { server: [server], resource: 0 }
clients: { names: [c1], target: any, role: server, try: 100ms, timeout: 20s, retry: false }
workload:
  lock: { operations: 20, within: 6s, lease: 1s, hold: 100ms..500ms, write: resource }
network: { latency: 3ms, loss: 0%, duplicate: 0% }
settle: 8s
check: [invariants]
expect: { violation: liveness }
seed: 1
heal: 4s
faults:
  - { name: dies-holding, crash: holder, when: { fact: acquired, nth: 1 }, for: 1ms }
plan:
  - { id: o17, client: c1, at: 3s, f: use, lease: 1000, hold: 1, write: resource, value: 1 }
