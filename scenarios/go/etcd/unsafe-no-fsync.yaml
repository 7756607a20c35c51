description: without fsync, etcd loses acknowledged writes in a power cut
app: ./etcd.app.ts
nodes: 1
clients: 3
env: { ETCD_UNSAFE_NO_FSYNC: "true" }
workload: { lin-kv: { operations: 30, within: 1s, keys: 2 } }
faults:
  - { power-cut: all, at: 500ms..1s, for: 100ms }
invariants:
  - { agree: change.what, per: revision }
  - { only-grows: seen.revision }
runs: 10
expect: { violation: any, within: 10 runs }
