description: A store on goleveldb opens again after a power cut
app: ./store.app.ts
workload: { register: { operations: 20, within: 2s, mix: { read: 1, write: 1 } } }
faults: [{ power-cut: store, every: 200ms..1s, back-after: 10ms }]
runs: 40
