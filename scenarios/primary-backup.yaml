description: a primary that answers before its backups have the data loses writes and returns stale reads
protocol: primary-backup
nodes: 3
clients: 3
workload:
  key-value: { operations: 60, within: 6s, keys: 2, mix: { read: 3, write: 2, cas: 1 } }
network: lan
faults:
  - { crash: primary, every: 1s..3s, for: 100ms..1s }
  - { partition: primary, every: 1s..3s, for: 300ms..1s }
settle: 2s
check: [linearizable]
runs: 200
expect: { violation: linearizable, within: 200 runs }
