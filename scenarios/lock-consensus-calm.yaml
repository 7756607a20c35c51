description: a lock in a replicated log reaches every client and loses no write while servers crash now and then
protocol: lock-consensus
nodes: { server: 5, resource: 1 }
clients: 4
workload:
  lock: { operations: 30, within: 20s, lease: 2s, hold: 50ms..300ms, write: resource }
network: lan
faults:
  - { crash: server, every: 3s..6s, for: 200ms..1s }
settle: 6s
check: [invariants]
require: { answered: 95% }
runs: 100
