description: three servers lend one token to clients while one of the servers crashes now and then
protocol: lock-token
nodes: { server: 3, resource: 1 }
clients: 4
workload:
  lock: { operations: 30, within: 20s, lease: 1s, hold: 50ms..300ms, write: resource }
network: lan
faults:
  - { crash: server, every: 4s..8s, for: 50ms..1s }
settle: 6s
check: [invariants]
require: { answered: 90% }
runs: 100
