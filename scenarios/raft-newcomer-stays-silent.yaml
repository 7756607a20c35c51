description: a leader gives up adding a server that does not answer, serves clients meanwhile, and adds it once it is back
protocol: raft
nodes: 3
spare: 1
clients: 3
workload:
  key-value: { operations: 40, within: 10s, keys: 2, mix: { read: 4, write: 4, cas: 2 } }
network: lan
faults:
  - { name: silent, partition: n4, at: 0ms..300ms, for: 7s..8s }
  - { operate: leader, order: add-server, every: 400ms..1s }
settle: 4s
check: [linearizable, invariants]
reach: [change of members given up, members changed]
require: { answered: 90% }
runs: 30
