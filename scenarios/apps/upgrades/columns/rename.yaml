description: Renaming a column breaks the servers that still run. Two releases, which expand and then contract the table, do not.
app: ./renamed.app.ts
env: { COLUMN: title }
old: { app: ./created.app.ts, env: { COLUMN: name } }
workload:
  api: {}
cases:
  at-once: { expect: { violation: upgrade, within: 3 runs } }
  expand: { app: ./expanded.app.ts, limits: { blocked: 500ms }, runs: 3 }
  contract: { app: ./contracted.app.ts, old: { app: ./expanded.app.ts }, runs: 3 }
