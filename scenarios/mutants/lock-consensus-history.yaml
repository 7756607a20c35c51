description: a command that is executed twice, or a read that asks no other server, must show in the history
protocol: lock-consensus
options: { patience: 3s }
nodes: { server: 5, resource: 0 }
clients: 4
workload:
  lease: { operations: 60, within: 10s, lease: 600ms, mix: { acquire: 4, extend: 1, release: 3, holder: 3 } }
network:
  latency: { heavy-tail: { min: 1ms, median: 6ms, max: 400ms } }
  loss: 1%
faults:
  - { name: leader-down, crash: leader, every: 1s..3s, for: 300ms..1s }
  - { name: late-leader, hold: leader, direction: out, every: 2s..4s, for: 400ms..900ms }
settle: 6s
check: [linearizable, invariants]
runs: 100
cases:
  right: { expect: valid }
  carried-out-twice: { mutant: no-sessions, expect: { violation: linearizable, within: 100 runs } }
  asks-nobody: { mutant: looks-at-its-own-copy, expect: { violation: linearizable, within: 100 runs } }
