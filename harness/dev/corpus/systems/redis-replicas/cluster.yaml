app: ./cluster.app.ts
workload: { requests: { operations: 80, within: 15s } }
supports: [persistence, failover]
faults: [tolerated]
