protocol: raft
nodes: 4
clients: 2
workload: { key-value: { operations: 6, within: 2s, keys: 1 } }
faults: [{ partition: random-halves, at: 0ms, for: 1500ms }]
runs: 4
cases:
  correct: {}
  mutant: { mutant: half-is-a-quorum }
