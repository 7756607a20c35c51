description: the servers of a replicated log crash, pause and lose their connections, always with a majority left
claim:
  says: Raft keeps its log consistent while nodes crash and the network fails
  source: Ongaro, Ousterhout 2014, §5.4
  because: a majority has every committed entry, and every later leader needs votes from a majority with a log that is not newer than its own
protocol: raft
nodes: 5
clients: 3
workload:
  key-value: { operations: 40, within: 6s, keys: 2, mix: { read: 4, write: 3, cas: 2 } }
network:
  latency: { heavy-tail: { min: 1ms, median: 6ms, max: 300ms } }
  loss: 1%
faults:
  - { crash: any, every: 1s..3s, for: 100ms..1s }
  - { name: cut, partition: random-halves, every: 2s..4s, for: 300ms..1s }
  - { pause: any, every: 2s..4s, for: 200ms..1s }
settle: 4s
check: [linearizable, invariants]
reach: [second leader elected]
require: { answered: 70% }
runs: 100
