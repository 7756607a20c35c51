app: ./records.app.ts
workload: { records: { operations: 80, within: 20s } }
supports: [persistence]
faults: [tolerated]
settle: 60s
