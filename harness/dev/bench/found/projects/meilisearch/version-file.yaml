description: Meilisearch starts again after a power cut soon after its first start
app: ./meilisearch.app.ts
start: first
workload: { records: { operations: 10, within: 1s } }
faults: [{ power-cut: search, at: 100ms..1s, back-after: 10ms }]
runs: 40
