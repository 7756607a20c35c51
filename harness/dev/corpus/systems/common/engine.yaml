app: ./engine.app.ts
workload: { records: { operations: 100, within: 4s } }
supports: [persistence]
faults: [tolerated]
