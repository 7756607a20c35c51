title: an iterator races with a flush
system: rocksdb
origin: published
tier: full
setAside: false
faulty: { version: "6.10.2" }
corrected: { version: "6.13.3" }
general:
  extends: engine.yaml
  app: ./compacting.app.ts
  env: { WORKLOAD: register }
  workload: { register: { operations: 150, within: 5s, mix: { read: 1, write: 1 } } }
aimed:
  app: ./compacting.app.ts
  env: { WORKLOAD: register }
  clients: 6
  workload: { register: { operations: 100, within: 1s, mix: { read: 1, write: 1 } } }
  faults: [{ delay-thread: db, lines: ["driver before pthread_mutex_lock"], extra: 100ms }]
  runs: 60
symptom: '^linearizable'
story: ['delay']
