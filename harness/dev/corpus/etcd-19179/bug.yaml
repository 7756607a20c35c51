title: a crash during a compaction drops a deletion
system: etcd
origin: published
tier: full
setAside: false
faulty: { version: "3.5.17" }
general:
  extends: etcd.yaml
  nodes: 1
  workload: { watch: { operations: 300, within: 5s } }
aimed:
  # The first batch of the compaction removes the key's values. After the restart, the index lacks the deletion, so the rest of the compaction drops it.
  format: 8
  app: ./etcd.app.ts
  nodes: [etcd]
  clients: { names: [c1] }
  workload: { watch: { operations: 5, within: 1s } }
  seed: 1
  heal: 5s
  faults: [{ kill: etcd, when: { reply: ok, from: 2s, delay: 2ms }, for: 100ms }]
  plan:
    - { id: o1, client: c1, at: 1500ms, f: put, key: k1, value: 1 }
    - { id: o2, client: c1, at: 1600ms, f: put, key: k1, value: 2 }
    - { id: o3, client: c1, at: 1700ms, f: delete, key: k1 }
    - { id: m1, client: c1, at: 2s, f: compact, maintenance: true }
    - { id: o4, client: c1, at: 4s, f: watch, start: 0, progress: false }
    - { id: o5, client: c1, at: 4200ms, f: put, key: k2, value: 5 }
    - { id: o6, client: c1, at: 4600ms, f: poll, progress: false }
symptom: 'gap: The watch .* but never revision \d+, the deletion'
story: ['compact', 'loses power|is killed']
