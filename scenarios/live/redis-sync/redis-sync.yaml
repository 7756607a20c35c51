description: devices that trust the acknowledgement of Redis keep their edits only if it syncs before it responds
app: ./redis-sync.app.ts
workload: { edits: { operations: 20, within: 4s } }
supports: [persistence]
faults: [tolerated]
settle: 20s
runs: 20
cases:
  always: { env: { APPENDFSYNC: always } }
  every-second:
    faults: [{ power-cut: redis, at: 1s..4s }]
    expect: { violation: keeps-edits, within: 20 runs }
