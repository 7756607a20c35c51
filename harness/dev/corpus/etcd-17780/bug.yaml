title: the revision decreases after a crash during a compaction
system: etcd
origin: published
tier: full
setAside: true
faulty: { version: "3.5.13" }
general:
  extends: etcd.yaml
  nodes: 1
aimed:
  # The first batch of the compaction removes the deletion, which has the latest revision. The kill comes before the compaction's end is stored.
  format: 8
  app: ./etcd.app.ts
  nodes: [etcd]
  clients: { names: [c1] }
  workload: { lin-kv: { operations: 1, within: 1s } }
  invariants: [{ only-grows: seen.revision }]
  seed: 1
  heal: 5s
  faults: [{ kill: etcd, when: { reply: ok, from: 2s, delay: 5ms }, for: 100ms }]
  plan:
    - { id: m1, client: c1, at: 2s, f: delete-and-compact, maintenance: true }
    - { id: o1, client: c1, at: 4s, f: read, key: x }
symptom: '^only-grows'
evidence: 'compact'
story: ['loses power|is killed']
