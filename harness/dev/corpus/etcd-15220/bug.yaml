title: progress is reported before its changes
system: etcd
origin: published
tier: full
setAside: false
faulty: { version: "3.5.6" }
general:
  extends: etcd.yaml
  app: ./small-segments.app.ts
  workload: { watch: { operations: 300, within: 5s } }
symptom: 'early-progress: '
story: ['progress']
