description: clients that choose an instance themselves get their answers while registries and instances crash now and then
protocol: service-registry
nodes: { registry: 2, instance: 3 }
clients: 4
workload:
  requests: { operations: 80, within: 10s, cost: 5ms..50ms }
network: lan
faults:
  - { crash: instance, every: 2s..4s, for: 200ms..2s }
  - { crash: registry, every: 4s..6s, for: 200ms..1s }
settle: 5s
check: [invariants]
require: { answered: 95% }
runs: 100
