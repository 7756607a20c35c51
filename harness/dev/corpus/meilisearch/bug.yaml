title: the VERSION file is rewritten without a sync
system: meilisearch
origin: discovered
tier: full
setAside: true
faulty: { version: "1.5.1" }
general:
  app: ./meilisearch.app.ts
  workload: { records: { operations: 20, within: 2s } }
  supports: [persistence]
  faults: [tolerated]
aimed:
  description: Meilisearch starts again after a power cut soon after its first start
  app: ./meilisearch.app.ts
  start: first
  workload: { records: { operations: 10, within: 1s } }
  faults: [{ power-cut: search, at: 100ms..1s, for: 10ms }]
  runs: 40
symptom: 'Version file is corrupted'
story: ['VERSION']
