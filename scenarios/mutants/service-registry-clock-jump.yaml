description: a registry measures its leases on the wall clock, which is set back after an instance has died
protocol: service-registry
mutant: leases-on-the-wall-clock
nodes: { registry: 1, instance: 3 }
clients: 4
workload:
  requests: { operations: 80, within: 10s, cost: 5ms..50ms }
network: lan
faults:
  - { crash: instance, every: 1s..3s, for: 3s..4s }
  - { clock-jump: registry, by: -3s..-2s, at: 5s..8s }
settle: 5s
check: [invariants]
expect: { violation: no traffic to the dead, within: 50 runs }
runs: 50
