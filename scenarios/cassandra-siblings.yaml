description: clients read a set and write it back with one more element; quorums do not keep the last write from erasing a concurrent one, siblings do
protocol: cassandra
nodes: 4
clients: 4
workload:
  set-full: { operations: 60, within: 3s }
network:
  latency: { heavy-tail: { min: 1ms, median: 10ms, max: 200ms } }
  loss: 1%
faults:
  - { crash: any, every: 1s..2s, for: 5ms..500ms }
  - { partition: random-halves, every: 1s..3s, for: 200ms..1s }
settle: 3s
check: [converges]
runs: 50
cases:
  vector-clocks: { options: { conflicts: vector-clocks }, reach: [siblings] }
  last-write-wins: { expect: { violation: converges, within: 20 runs } }
