description: liferaft 1.0.0 overwrites committed entries under partitions
app: ./liferaft.app.js
clients: 1
workload: { ./commands.js: { operations: 30, within: 4s } }
check: [./commands.js]
settle: 10s
runs: 25
cases:
  # Without late messages either: the package dies of some of them.
  calm: { strategy: random }
  partitions:
    faults: [{ partition: raft, every: 500ms..1500ms, for: 300ms..1200ms }]
    expect: { violation: ./commands.js, within: 5 runs }
