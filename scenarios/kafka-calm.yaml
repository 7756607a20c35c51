description: producers and consumers are answered while a broker crashes now and then
protocol: kafka
nodes: { broker: 3, controller: 1 }
clients: 4
workload:
  topic: { operations: 80, within: 10s }
network: lan
faults:
  - { crash: broker, every: 3s..6s, for: 200ms..1s }
settle: 5s
check: [invariants]
require: { answered: 95% }
runs: 100
