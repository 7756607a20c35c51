description: the primary answers a client, dies before its backups have the data, and a backup takes over
claim:
  says: asynchronous replication keeps the data when the primary fails
  source: folklore
  because: writes that were acknowledged before they were copied are lost with the primary
protocol: primary-backup
nodes: 3
clients: 3
workload:
  key-value: { operations: 60, within: 6s, keys: 2, mix: { read: 3, write: 2, cas: 1 } }
network: lan
faults:
  - { crash: primary, every: 1s..3s, for: 100ms..1s }
settle: 2s
check: [linearizable]
expect: { violation: linearizable, within: 200 runs }
runs: 200
