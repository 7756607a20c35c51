title: the only file is rewritten in place
system: stores
origin: planted
tier: quick
setAside: false
faulty: { env: { BUG: before-sync } }
corrected: {}
general:
  extends: store.yaml
  env: { STORE: one-file }
aimed:
  extends: store.yaml
  env: { STORE: one-file }
  strategy: random
  faults: [{ power-cut: db, between: persists, every: 30ms..50ms, for: 1ms }]
  runs: 40
symptom: '^records-kept: lost'
story: ['/data/records']
