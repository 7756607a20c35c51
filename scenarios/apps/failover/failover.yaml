description: a primary that responds before its standby has the write loses that write in a failover
app: ./failover.app.ts
clients: 1
workload: { register: { operations: 12, within: 3s, mix: { read: 1, write: 1 } } }
faults:
  - { kill: db1, at: 500ms..1s, for: 2s }
check: [linearizable]
expect: { violation: linearizable, within: 20 runs }
runs: 20
