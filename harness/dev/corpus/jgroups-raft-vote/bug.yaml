title: a server cannot start after a power cut that follows its vote
system: jgroups-raft
origin: discovered
tier: full
setAside: false
faulty: { version: "1.1.4.Final" }
general:
  extends: records.yaml
aimed:
  description: jgroups-raft starts again after a power cut
  app: ./records.app.ts
  start: first
  workload: { records: { operations: 5, within: 1s } }
  faults: [{ power-cut: all, at: 500ms, for: 100ms }]
  runs: 10
symptom: '^starts'
evidence: '"main" java\.io\.EOFException'
story: ['loses power', 'metadata\.raft']
