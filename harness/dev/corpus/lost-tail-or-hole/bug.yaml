title: a log begins a segment without a sync of the one before
system: stores
origin: planted
tier: full
setAside: false
faulty: { env: { BUG: lost-tail-or-hole } }
corrected: {}
general:
  extends: store.yaml
  env: { STORE: segments }
  check: [records-prefix]
aimed:
  extends: store.yaml
  env: { STORE: segments }
  check: [records-prefix]
  workload: { records: { operations: 50, within: 1s } }
  faults: [{ power-cut: db, at: 700ms, for: 10ms }]
  runs: 20
symptom: '^records-prefix'
story: ['\.log']
