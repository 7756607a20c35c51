description: no acknowledged record is lost and replicas agree where they are defined, while the master and chunkservers crash, pause and lose touch
protocol: file-system
nodes: { master: 1, chunkserver: 4 }
clients: 5
workload:
  records: { operations: 80, within: 10s }
network:
  latency: { heavy-tail: { min: 1ms, median: 4ms, max: 300ms } }
  loss: 1%
  duplicate: 3%
faults:
  - { crash: chunkserver, every: 2s..4s, for: 5ms..1500ms }
  - { name: mid-write, crash: chunkserver, between: persists, every: 1s..3s, for: 5ms..200ms }
  - { name: master-down, crash: master, every: 3s..6s, for: 5ms..300ms }
  - { name: cut-off, partition: primary, every: 3s..6s, for: 300ms..1500ms }
  - { name: zombie, partition: chunkserver -> master, every: 2s..4s, for: 500ms..1500ms }
  - { name: late, hold: primary, direction: out, every: 3s..6s, for: 300ms..1500ms }
  - { name: asleep, pause: chunkserver, every: 3s..6s, for: 200ms..1s }
  - { clock-drift: any, every: 2s..4s, for: 1s..3s }
settle: 6s
check: [records-kept, invariants]
require: { answered: 70% }
runs: 100
