description: an ensemble of three servers answers every request while servers crash now and then
protocol: zookeeper
nodes: { server: 3, resource: 1 }
clients: 4
workload:
  znodes: { operations: 60, within: 15s, hold: 10ms..100ms, write: resource }
network: lan
faults:
  - { crash: server, every: 3s..5s, for: 200ms..1s }
settle: 6s
check: [linearizable, invariants]
require: { answered: 95% }
runs: 100
