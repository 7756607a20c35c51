description: MongoDB's transactions across shards have snapshot isolation
app: ./mongodb.app.ts
clients: 10
workload: { list-append: { operations: 120, within: 4s, keys: 30, steps: 3 } }
supports: [persistence]
faults: [tolerated]
check: [snapshot-isolation]
