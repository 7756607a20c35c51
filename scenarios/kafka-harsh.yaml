description: no acknowledged record is lost, doubled, moved or skipped under all faults that Kafka tolerates
protocol: kafka
nodes: { broker: 3..4, controller: 1 }
clients: 4
workload:
  topic: { operations: 100, within: 10s }
network:
  latency: { heavy-tail: { min: 1ms, median: 4ms, max: 400ms } }
  loss: 1%
  duplicate: 3%
faults:
  - { name: broker-down, crash: broker, every: 1s..3s, for: 5ms..1s }
  - { name: mid-write, crash: broker, between: persists, every: 1s..2s, for: 5ms..300ms }
  - { name: mid-send, crash: broker, between: sends, every: 2s..4s, for: 5ms..500ms }
  - { name: controller-down, crash: controller, every: 3s..6s, for: 5ms..500ms }
  - { name: cut-off, partition: broker, every: 2s..4s, for: 200ms..1500ms }
  - { name: zombie, partition: broker -> controller, every: 2s..4s, for: 500ms..1500ms }
  - { name: asleep, pause: broker, every: 2s..4s, for: 200ms..1s }
  - { name: late, hold: broker, direction: out, every: 2s..4s, for: 200ms..1s }
  - { name: doubled, duplicate: all, every: 2s..4s, for: 300ms..1s, share: 10%..50% }
  - { name: coordinator-down, crash: coordinator, every: 3s..6s, for: 50ms..1s }
  - { name: consumer-down, crash: one client, every: 4s..8s, for: 5ms..500ms }
  - { name: consumer-asleep, pause: one client, every: 3s..6s, for: 300ms..1500ms }
  - { clock-drift: any, every: 2s..4s, for: 1s..3s }
longest-outage: 30s
settle: 6s
check: [invariants]
reach:
  - second leader elected
  - in-sync replicas shrank
  - in-sync replicas grew
  - log truncated
  - retried record recognised
  - too few in-sync replicas
  - group rebalanced
  - member expired
  - group loaded by a new coordinator
require: { answered: 70% }
runs: 200
