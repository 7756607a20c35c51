description: Redlock on five servers reaches every client while a minority of the servers crashes now and then
protocol: redlock
nodes: { redis: 5, resource: 1 }
clients: 4
workload:
  lock: { operations: 30, within: 20s, lease: 2s, hold: 50ms..300ms, write: resource }
network: lan
faults:
  - { crash: redis, every: 2s..4s, for: 50ms..1s }
settle: 6s
check: [invariants]
require: { answered: 95% }
runs: 100
