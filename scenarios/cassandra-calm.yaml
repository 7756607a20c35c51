description: while a node crashes now and then, replicas converge at every consistency level; reads are stale only if R + W is at most N
protocol: cassandra
nodes: 5
clients: 6
workload:
  cells: { operations: 100, within: 2s, keys: 2 }
network: { latency: { heavy-tail: { min: 1ms, median: 5ms, max: 100ms } } }
faults:
  - { crash: any, every: 1s..2s, for: 100ms..500ms }
settle: 3s
require: { answered: 70% }
runs: 50
cases:
  quorum: { check: [linearizable, converges, invariants] }
  read-all: { options: { read-level: all, write-level: one }, check: [linearizable, converges, invariants] }
  one: { options: { read-level: one, write-level: one }, check: [bounded-staleness, converges, invariants] }
  one-is-not-linearizable:
    options: { read-level: one, write-level: one }
    check: [linearizable]
    expect: { violation: linearizable, within: 50 runs }
