title: recovery checks only the first sector of a page
system: stores
origin: planted
tier: quick
setAside: false
faulty: { env: { BUG: torn-commit } }
corrected: {}
general:
  extends: store.yaml
  env: { STORE: pages, WORKLOAD: register }
  workload: { register: { operations: 40, within: 2s, mix: { read: 1, write: 1 } } }
aimed:
  extends: store.yaml
  env: { STORE: pages, WORKLOAD: register }
  workload: { register: { operations: 100, within: 4s, mix: { write: 1 } } }
  strategy: random
  faults: [{ power-cut: db, between: persists, every: 30ms..50ms, for: 1ms }]
  runs: 40
symptom: 'the root page is corrupt'
story: ['loses power', '/data/db']
