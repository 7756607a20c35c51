# Which of SQLite's settings lose acknowledged rows. docs/guides/databases.md has the table.
app: ./settings.app.js
clients: 2
workload: { counter: { operations: 16, within: 1500ms } }
faults:
  - { power-cut: api, every: 300ms..1s, for: 50ms..200ms }
strategy: random
cases:
  wal-full: { env: { JOURNAL: wal, SYNC: "full" } }
  wal-normal: { env: { JOURNAL: wal, SYNC: "normal" } }
  wal-off: { env: { JOURNAL: wal, SYNC: "off" } }
  delete-extra: { env: { JOURNAL: delete, SYNC: "extra" } }
  delete-full: { env: { JOURNAL: delete, SYNC: "full" } }
  delete-normal: { env: { JOURNAL: delete, SYNC: "normal" } }
  delete-off: { env: { JOURNAL: delete, SYNC: "off" } }
  truncate-full: { env: { JOURNAL: truncate, SYNC: "full" } }
  wal-off-killed:
    env: { JOURNAL: wal, SYNC: "off" }
    faults: [{ kill: api, every: 300ms..1s, for: 50ms..200ms }]
  delete-off-killed:
    env: { JOURNAL: delete, SYNC: "off" }
    faults: [{ kill: api, every: 300ms..1s, for: 50ms..200ms }]
