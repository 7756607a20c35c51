app: ./raft.app.ts
clients: 4
workload: { records: { operations: 60, within: 3s } }
supports: [persistence]
faults: [tolerated]
