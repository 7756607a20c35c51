title: WAITAOF returns before the sync
system: redis-replicas
origin: published
tier: full
setAside: false
faulty: { version: "7.4.0" }
corrected: { version: "7.4.7" }
general:
  app: ./waitaof.app.ts
  workload: { records: { operations: 60, within: 10s } }
  supports: [persistence]
  faults: [tolerated]
symptom: '^records-kept: lost'
story: ['loses? power']
