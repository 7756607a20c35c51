title: a single member loses an acknowledged write in a power cut
system: etcd
origin: published
tier: full
setAside: true
faulty: { version: "3.5.4" }
general:
  extends: etcd.yaml
  nodes: 1
aimed:
  # The only member responds before it has synced its log.
  extends: etcd.yaml
  nodes: 1
  workload: { lin-kv: { operations: 40, within: 1s, keys: 2 } }
  faults:
    - { slow-sync: etcd, extra: 100ms }
    - { power-cut: etcd, when: { reply: ok, from: 300ms, nth: 1..5 }, back-after: 10ms }
  runs: 20
symptom: '^(only-grows|agree|linearizable)'
evidence: '\.wal .{0,120}synced; lost'
story: ['loses power']
