title: CURRENT points at a manifest that is not synced
system: goleveldb
origin: discovered
tier: full
setAside: true
faulty: { version: "v1.0.0" }
general:
  app: ./store.app.ts
  workload: { register: { operations: 40, within: 2s, mix: { read: 1, write: 1 } } }
  supports: [persistence]
  faults: [tolerated]
aimed:
  description: A store on goleveldb opens again after a power cut
  app: ./store.app.ts
  workload: { register: { operations: 20, within: 2s, mix: { read: 1, write: 1 } } }
  faults: [{ power-cut: store, every: 200ms..1s, for: 10ms }]
  runs: 40
symptom: 'manifest corrupted'
story: ['MANIFEST']
