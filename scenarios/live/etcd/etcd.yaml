description: etcd's reads are linearizable while its leader is cut off, and its serializable reads are stale
app: ./etcd.app.ts
workload: { register: { operations: 120, within: 6s, mix: { read: 8, write: 1, cas: 1 } } }
faults:
  - { partition: leader, clients: keep, at: 500ms..1s, for: 5s }
settle: 20s
runs: 2
cases:
  linearizable: {}
  serializable: { env: { READS: serializable }, runs: 3, expect: { violation: linearizable, within: 3 runs } }
