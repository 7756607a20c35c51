description: PySyncObj keeps every acknowledged record
app: ./pysyncobj.app.ts
workload: { records: { operations: 60, within: 10s } }
supports: [persistence]
faults: [tolerated]
