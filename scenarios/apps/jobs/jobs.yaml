description: a job counts once even if two workers complete it, because the first one was only paused
app: ./careful.app.ts
clients: 2
workload: { counter: { operations: 10, within: 1500ms } }
faults:
  - { pause: worker, every: 100ms..500ms, for: 100ms..500ms }
runs: 20
cases:
  once: {}
  twice: { app: ./jobs.app.ts, expect: { violation: linearizable, within: 20 runs } }
