description: each isolation level of PostgreSQL allows the anomalies that its manual names, and no others
app: ./isolation.app.ts
clients: 4
workload: { list-append: { operations: 20, keys: 3, within: 100ms } }
strategy: random
runs: 5
cases:
  read-committed: { env: { LEVEL: read committed }, check: [read-committed] }
  # A second read sees what others have committed meanwhile.
  read-committed-is-no-snapshot:
    env: { LEVEL: read committed }
    check: [snapshot-isolation]
    expect: { violation: snapshot-isolation, within: 5 runs }
  repeatable-read: { env: { LEVEL: repeatable read }, check: [snapshot-isolation] }
  # Write skew: each of two transactions misses what the other one writes.
  repeatable-read-is-not-serializable:
    env: { LEVEL: repeatable read }
    check: [serializable]
    runs: 20
    expect: { violation: serializable, within: 20 runs }
  serializable: { env: { LEVEL: serializable }, check: [strict-serializable] }
  serializable-through-power-cuts:
    env: { LEVEL: serializable }
    check: [strict-serializable]
    faults: [{ power-cut: db, at: 40ms..90ms, for: 20ms }]
    runs: 3
