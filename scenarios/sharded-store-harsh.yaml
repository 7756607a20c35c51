description: transactions are strictly serializable, no key is lost and no lock stays, while shards move under all faults that Raft tolerates
protocol: sharded-store
nodes: 6
clients: 4
workload:
  list-append: { operations: 50, within: 8s, keys: 5, steps: 3 }
network:
  latency: { heavy-tail: { min: 1ms, median: 3ms, max: 300ms } }
  loss: 1%
  duplicate: 3%
faults:
  - { crash: any, every: 2s..4s, for: 5ms..1s }
  - { name: mid-write, crash: any, between: persists, every: 1s..3s, for: 5ms..300ms }
  - { name: mid-send, crash: coordinator, between: sends, every: 2s..4s, for: 20ms..500ms }
  - { name: lonely, partition: coordinator, every: 3s..6s, for: 300ms..1s }
  - { partition: random-halves, every: 4s..8s, for: 300ms..1s }
  - { name: late, hold: any, direction: out, every: 3s..6s, for: 300ms..1s }
  - { name: echo, duplicate: all, late: 50ms..1s, share: 5%..20%, every: 3s..6s, for: 300ms..1s }
  - { pause: any, every: 3s..6s, for: 200ms..1s }
  - { resubmit: any, every: 500ms..2s }
  - { clock-drift: any, every: 2s..4s, for: 1s..3s }
settle: 8s
check: [strict-serializable, invariants]
require: { answered: 70% }
runs: 100
