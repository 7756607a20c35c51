title: a server cannot start after a kill during its first snapshot
system: jgroups-raft
origin: discovered
tier: full
setAside: false
faulty: { version: "1.1.4.Final" }
general:
  extends: records.yaml
  env: { MAX_LOG_SIZE: "40" }
aimed:
  description: jgroups-raft starts again after a kill
  app: ./records.app.ts
  env: { MAX_LOG_SIZE: "40" }
  workload: { records: { operations: 60, within: 1s } }
  faults:
    - { kill: any, before: { step: "raft: write state_snapshot.raft after create state_snapshot.raft" }, for: 100ms }
  # The reads of `ready` fill the log, so some boots already take the first snapshot. With `start`, each seed has its own boot.
  start: warm
  runs: 20
symptom: '^starts'
evidence: 'ByteArrayDataInputStream\.readInt'
story: ['state_snapshot\.raft']
