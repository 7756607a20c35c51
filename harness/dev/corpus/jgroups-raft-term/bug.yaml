title: a leader never learns that its followers have a higher term
system: jgroups-raft
origin: discovered
notShown: its counterexample has a failure timeout of 12 s, so that the views merge before the leader suspects its followers. The general scenario has 2 s
tier: full
setAside: false
faulty: { version: "1.1.4.Final" }
general:
  extends: records.yaml
aimed:
  # While the leader is paused, the others hold an election and then lose each other. The views merge before the leader suspects them.
  description: jgroups-raft recovers from a pause of its leader and a partition
  app: ./records.app.ts
  env: { SUSPECT_MS: "12000" }
  workload: { records: { operations: 30, within: 31s } }
  faults:
    - { pause: likely-leader, at: 1s, for: 30s }
    - { partition: [[raft1], [raft2], [raft3]], at: 16s, for: 14s }
  runs: 3
symptom: '^liveness'
# One follower keeps responding that there is no leader.
evidence: 'got \d\d+ times: \(asking raft\d\) error \S+ there is currently no leader'
story: ['partition']
