description: with quorums and clocks that agree, no acknowledged write is lost, nothing deleted comes back and replicas converge, under crashes and partitions
protocol: cassandra
nodes: 4
clients: 5
workload:
  cells: { operations: 120, within: 10s, keys: 8 }
network:
  latency: { heavy-tail: { min: 1ms, median: 5ms, max: 400ms } }
  loss: 2%
  duplicate: 3%
faults:
  - { crash: any, every: 2s..4s, for: 5ms..3s }
  - { name: mid-write, crash: any, between: persists, every: 1s..2s, for: 5ms..200ms }
  - { name: mid-send, crash: any, between: sends, every: 1s..3s, for: 5ms..200ms }
  - { name: cut-off, partition: any, clients: keep, every: 3s..5s, for: 500ms..4s }
  - { name: lossy, loss: all, clients: keep, share: 20%..60%, every: 3s..6s, for: 500ms..2s }
  - { name: late, hold: any, direction: out, clients: keep, every: 4s..8s, for: 300ms..5s }
  - { pause: any, every: 3s..6s, for: 200ms..1s }
settle: 4s
check: [linearizable, converges, invariants]
out-of-reach:
  siblings: the last write wins here; see cassandra-siblings
require: { answered: 50% }
runs: 100
