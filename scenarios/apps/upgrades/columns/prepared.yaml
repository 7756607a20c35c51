description: A new column invalidates a prepared SELECT * on every open connection. A statement that names its columns survives.
app: ./expanded.app.ts
old: { app: ./created.app.ts }
workload:
  api: {}
faults:
  - { upgrade: db, at: 500ms..1s }
  - { upgrade: api, after: { fact: upgraded, by: db } }
cases:
  star: { env: { SELECT: "*" }, expect: { violation: upgrade, within: 3 runs } }
  named-columns: { runs: 3 }
