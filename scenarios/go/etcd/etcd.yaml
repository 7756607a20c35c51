description: etcd is linearizable, and its revisions are consistent, under every fault that it tolerates
app: ./etcd.app.ts
clients: 3
workload: { lin-kv: { operations: 250, within: 5s, keys: 2 } }
supports: [persistence]
faults: [tolerated]
invariants:
  - { agree: change.what, per: revision }
  - { only-grows: seen.revision }
  - { never: key-outlives-lease }
runs: 20
cases:
  # A power cut after a snapshot from the leader causes the bug of lost-rename.yaml, so each case has only one of the two.
  three-members: { app: ./no-snapshots.app.ts }
  one-member: { nodes: 1 }
  # A separate stream for each watch avoids the bug of early-progress.yaml.
  watches:
    app: ./no-snapshots.app.ts
    env: { WATCH_STREAMS: separate }
    workload: { watch: { operations: 300, within: 5s } }
  one-member-watches:
    nodes: 1
    env: { WATCH_STREAMS: separate }
    workload: { watch: { operations: 300, within: 5s } }
  membership:
    app: ./no-power-cuts.app.ts
    supports: [persistence, membership]
    reach: [applies-snapshot]
    env: { WATCH_STREAMS: separate }
    workload: { watch: { operations: 300, within: 5s } }
  calm: { supports: [], faults: [], runs: 2 }
  # A member that is cut off answers serializable reads from its own state.
  serializable-reads:
    env: { READS: serializable }
    workload: { lin-kv: { operations: 60, within: 2s, keys: 2 } }
    faults:
      - { partition: any, clients: keep, at: 100ms..300ms, for: 2s }
    expect: { violation: linearizable, within: 10 runs }
