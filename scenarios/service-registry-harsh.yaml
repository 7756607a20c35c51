description: nobody asks the dead for longer than a lease, no health flaps, and everybody learns, under all faults that the registry claims to tolerate
protocol: service-registry
nodes: { registry: 3..4, instance: 4 }
clients: 6
workload:
  requests: { operations: 120, within: 12s, cost: 5ms..100ms }
network:
  latency: { heavy-tail: { min: 1ms, median: 4ms, max: 400ms } }
  loss: 2%
  duplicate: 2%
faults:
  - { name: instance-down, crash: instance, every: 1s..3s, for: 5ms..3s }
  - { name: registry-down, crash: registry, every: 2s..5s, for: 5ms..2s }
  - { name: client-down, crash: one client, every: 5s..10s, for: 5ms..500ms }
  - { name: asleep, pause: any, every: 2s..4s, for: 200ms..3s }
  - { name: nap, pause: one client, every: 3s..6s, for: 200ms..3s }
  - { name: cut-off, partition: instance, every: 2s..5s, for: 200ms..2s }
  - { name: lonely-registry, partition: registry, every: 2s..5s, for: 500ms..3s }
  - { name: deaf, partition: registry, direction: in, every: 4s..8s, for: 300ms..2s }
  - { name: late, hold: instance, direction: out, every: 2s..5s, for: 300ms..3s }
  - { name: late-catalogue, hold: registry, direction: out, every: 2s..5s, for: 300ms..3s }
  - { gone: registry, at: 8s..11s }
  - { name: gone-instance, gone: instance, at: 8s..11s }
  - { operate: instance, order: drain, every: 2s..5s }
  - { name: back, operate: instance, order: serve, every: 1s..3s }
  - { name: all-back, operate: [instance1, instance2, instance3, instance4], order: serve, at: 11999ms }
  - { clock-drift: any, every: 2s..4s, for: 1s..3s }
longest-outage: 30s
settle: 8s
check: [invariants]
require: { answered: 70% }
runs: 150
