description: each way in which the kernel shows a fault exposes a careless app, and not the careful one
app: ./service.app.js
clients: 2
workload: { counter: { operations: 12, within: 1s } }
runs: 20
cases:
  # The careful twins of the first four are in controls.yaml.
  cut-message:
    app: ./control.app.js
    env: { BUG: trusts-end }
    faults: [{ kill: store, every: 100ms..300ms, back-after: 10ms }]
    expect: { violation: linearizable, within: 20 runs }
  torn-record:
    app: ./control.app.js
    env: { BUG: trusts-tail }
    faults: [{ power-cut: store, between: persists, every: 100ms..300ms, back-after: 10ms }]
    expect: { violation: linearizable, within: 20 runs }
  short-write:
    app: ./control.app.js
    env: { BUG: writes-once }
    faults: [{ full-disk: store, at: 200ms..600ms, for: 300ms }]
    expect: { violation: linearizable, within: 20 runs }
  failed-sync:
    app: ./control.app.js
    env: { BUG: syncs-again }
    faults: [{ sync-error: store, at: 100ms, for: 400ms }, { kill: store, at: 800ms, back-after: 10ms }]
    expect: { violation: linearizable, within: 20 runs }
  slow-sync:
    faults: &slow-sync [{ slow-sync: service, extra: 100ms, at: 0s }, { power-cut: service, every: 300ms..600ms, back-after: 10ms }]
  slow-sync-joined: { env: { BUG: joins-sync }, faults: *slow-sync, expect: { violation: linearizable, within: 20 runs } }
  deployment:
    faults: &deployment
      - { slow-sync: service, extra: 50ms, at: 0s }
      - { terminate: service, every: 300ms..600ms, grace: 1s, back-after: 10ms }
      - { rolling-restart: service, at: 100ms..900ms, down: 10ms }
  deployment-hasty: { env: { BUG: closes-log-first }, faults: *deployment, expect: { violation: contract, within: 20 runs } }
  deaf-reader: { env: { NEWS_BYTES: "400000" }, runs: 2 }
  deaf-reader-awaited: { env: { NEWS_BYTES: "400000", BUG: waits-for-reader }, expect: { violation: liveness, within: 1 run } }
  clock:
    faults: &clock [{ clock-jump: service, between: readings, by: -1s, every: 100ms..300ms }]
    runs: 5
  clock-trusted: { env: { BUG: times-by-date }, faults: *clock, expect: { violation: contract, within: 20 runs } }
  # The pause is longer than the 5s after which TCP gives up on a machine that does not answer.
  paused-peer:
    app: ./snapshot.app.js
    faults: &paused [{ pause: backup1, at: 0s, for: 8s }]
    workload: &long { counter: { operations: 6, within: 9s } }
    runs: 3
  paused-peer-awaited:
    app: ./snapshot.app.js
    env: { BUG: waits-for-error }
    faults: *paused
    workload: *long
    expect: { violation: contract, within: 5 runs }
  large-write:
    app: ./snapshot.app.js
    env: { PADDING: "600000" }
    faults: &mid-write [{ kill: counter, between: persists, every: 100ms..300ms, back-after: 10ms }]
    runs: 2
  small-write-in-place: { app: ./snapshot.app.js, env: { BUG: overwrites }, faults: *mid-write, runs: 5 }
  large-write-in-place:
    app: ./snapshot.app.js
    env: { PADDING: "600000", BUG: overwrites }
    faults: *mid-write
    expect: { violation: starts, within: 10 runs }
  idle-exit: { app: ./snapshot.app.js, env: { IDLE_MS: "200" }, workload: *long, runs: 3 }
  idle-exit-saves-later:
    app: ./snapshot.app.js
    env: { IDLE_MS: "200", BUG: saves-later }
    workload: *long
    expect: { violation: linearizable, within: 5 runs }
  gone: { app: ./snapshot.app.js, faults: &gone [{ gone: backup1 }], runs: 5 }
  gone-needed: { app: ./snapshot.app.js, env: { BUG: needs-both }, faults: *gone, expect: { violation: liveness, within: 3 runs } }
