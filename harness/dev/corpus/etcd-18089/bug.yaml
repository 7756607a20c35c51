title: a compaction drops a deletion
system: etcd
origin: published
tier: full
setAside: false
faulty: { version: "3.5.6" }
general:
  extends: etcd.yaml
  app: ./small-segments.app.ts
  workload: { watch: { operations: 300, within: 5s } }
symptom: 'gap: The watch .* but never revision \d+, the deletion'
story: ['compact']
