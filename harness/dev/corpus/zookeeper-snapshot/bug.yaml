title: the first snapshot is not synced
system: zookeeper
origin: discovered
tier: full
setAside: false
faulty: { version: "3.10.0" }
general:
  extends: zookeeper.yaml
aimed:
  description: ZooKeeper starts again after a power cut soon after its first start
  app: ./zookeeper.app.ts
  start: first
  clients: 2
  workload: { records: { operations: 20, within: 1s } }
  faults: [{ power-cut: all, at: 500ms..1s, for: 100ms }]
  runs: 10
symptom: '^starts'
evidence: 'No snapshot found'
story: ['loses power']
