# Without maintenance and with three members, the other known bugs of this release cannot show.
title: revisions differ after a crash under load
system: etcd
origin: published
tier: full
setAside: false
faulty: { version: "3.5.2" }
general:
  extends: etcd.yaml
  app: ./no-maintenance.app.ts
aimed:
  # While a write waits for its lock, the periodic commit stores an index that already includes it.
  extends: etcd.yaml
  app: ./no-maintenance.app.ts
  workload: { lin-kv: { operations: 60, within: 3s, keys: 2 } }
  faults: [{ delay-thread: etcd1, lines: ["mvcc/kvstore_txn.go:79"], extra: 300ms, inside: kill, at: 1s, for: 1s }]
  runs: 50
symptom: '^(only-grows|agree|linearizable)'
story: ['loses power|is killed']
