description: a server that crashes while it replaces entries of an old leader must not restart with a mix of old and new ones
protocol: raft
mutant: truncation-not-synced
nodes: 3
clients: 3
workload:
  key-value: { operations: 60, within: 3s, keys: 1, mix: { read: 0, write: 4, cas: 1 } }
network: lan
faults:
  - { partition: leader, with: one client, every: 600ms..1s, for: 500ms..900ms }
  - { name: while-replacing, crash: any, cut: { handler: message AppendEntries, after: 5 }, every: 50ms..200ms, for: 5ms..50ms }
settle: 3s
check: [linearizable, invariants]
expect: { violation: log matching, within: 2000 runs }
runs: 2000
