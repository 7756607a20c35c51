description: A rollback loses what the new version stored, unless that version also writes the old format.
app: ./disk-format.app.ts
env: { VERSION: 2 }
old: { env: { VERSION: 1 } }
workload:
  api: {}
faults:
  - { upgrade: api, at: 500ms }
  - { downgrade: api, at: 2s }
cases:
  new-format: { expect: { violation: upgrade, within: 3 runs } }
  both-formats: { env: { KEEP_OLD_FIELD: true }, runs: 3 }
