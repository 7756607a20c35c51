title: a kill and a later power cut leave a gap in the log
system: zookeeper
origin: discovered
tier: full
setAside: false
faulty: { version: "3.10.0" }
general:
  extends: zookeeper.yaml
aimed:
  # The kill falls between a write and its sync. The power cut comes when the next process has logged further transactions.
  description: ZooKeeper starts again after a kill and a power cut
  app: ./zookeeper.app.ts
  start: warm
  clients: 2
  workload: { records: { operations: 60, within: 2s } }
  faults:
    - { kill: zk1, after: { write: /data/version-2/log.100000001, by: zk1, nth: 2..6 }, for: 50ms }
    - { power-cut: zk1, at: 2s, for: 100ms }
  runs: 10
symptom: '^starts'
evidence: 'Committed proposal cached out of order'
story: ['loses power']
