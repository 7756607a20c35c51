description: a replicated register in C loses an acknowledged write when the nodes that have it restart
app: ./quorum.app.ts
workload: { register: { operations: 20, within: 2s, mix: { read: 1, write: 1 } } }
faults:
  - { partition: [[db1, db2], [db3]], at: 0s..500ms, for: 500ms..1s }
  - { kill: [db1, db2], at: 500ms..1s, for: 100ms }
check: [linearizable]
runs: 20
expect: { violation: linearizable, within: 20 runs }
