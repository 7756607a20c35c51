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
  extends: etcd.yaml
  app: ./no-maintenance.app.ts
  nodes: 1
  runs: 200
symptom: '^(only-grows|agree|linearizable)'
evidence: '\.wal .{0,120}synced; lost'
story: ['loses power']
