description: a lock service answers every request while servers crash now and then
protocol: chubby
nodes: { server: 5, resource: 1 }
clients: 4
workload:
  files: { operations: 60, within: 20s, hold: 20ms..200ms, write: resource }
network: lan
faults:
  - { crash: server, every: 3s..6s, for: 200ms..1s }
settle: 8s
check: [linearizable, invariants]
require: { answered: 95% }
runs: 100
