title: a server cannot start after a kill during its first snapshot
system: jgroups-raft
origin: released
tier: full
setAside: false
faulty: { version: "1.1.4.Final", env: { MAX_LOG_SIZE: "40" } }
general:
  extends: records.yaml
symptom: '^starts'
evidence: 'ByteArrayDataInputStream\.readInt'
story: ['state_snapshot\.raft']
