description: a top-up counts once, even if BullMQ gives the job of a paused worker to another
app: ./credits.app.ts
clients: 2
workload: { counter: { operations: 12, within: 1s } }
faults:
  - { pause: worker, at: 200ms..700ms, for: 1s }
runs: 20
cases:
  idempotent: { runs: 5, env: { IDEMPOTENT: "yes" } }
  done-twice: { expect: { violation: linearizable, within: 20 runs } }
