description: membership changes that are later overwritten must be undone, restoring the previous members
protocol: raft
mutant: never-falls-back
options: { membership: single-server, sticky-leader: true, heartbeat: 30ms, election-timeout: 100ms..200ms }
nodes: 2
spare: 2
clients: 2
workload:
  key-value: { operations: 20, within: 6s, keys: 1, mix: { read: 1, write: 4, cas: 1 } }
strategy: random # other strategies add so many faults that members rarely change
network: lan
faults:
  - { partition: random-halves, every: 150ms..400ms, for: 150ms..400ms }
  - { operate: leader, order: add-server, every: 60ms..200ms }
  - { operate: leader, order: remove-server, every: 60ms..200ms }
settle: 4s
check: [linearizable, invariants]
expect: { violation: leader completeness, within: 1000 runs }
runs: 1000
