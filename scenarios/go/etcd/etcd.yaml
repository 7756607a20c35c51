description: etcd is linearizable, and its revisions are consistent, under every fault that it tolerates
app: ./etcd.app.ts
clients: 3
workload: { lin-kv: { operations: 250, within: 5s, keys: 2 } }
supports: [persistence]
faults: [tolerated]
invariants:
  - { agree: change.what, per: revision }
  - { only-grows: seen.revision }
runs: 20
cases:
  general: {}
  calm: { faults: [] }
