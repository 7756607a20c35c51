description: a correct app holds under each class of faults, so a failure here is an error of the simulator
app: ./control.app.js
clients: 2
workload: { counter: { operations: 10, within: 2s } }
settle: 10s
runs: 500
cases:
  kill: { faults: [{ kill: any, every: 300ms..1s, back-after: 10ms..200ms }] }
  power-cut: { faults: [{ power-cut: any, every: 300ms..1s, back-after: 10ms..200ms }] }
  partition:
    faults:
      - { partition: any, every: 500ms..1s, for: 50ms..400ms }
      - { partition: store, direction: out, at: 1s..2s, for: 100ms..6s }
  disconnect:
    faults:
      - { disconnect: gateway, every: 100ms..500ms }
      - { disconnect: gateway, heard: one, every: 100ms..500ms }
  pause: { faults: [{ pause: any, every: 500ms..1s, for: 50ms..700ms }] }
  delay:
    faults:
      - { slow-link: any, every: 500ms..1s, for: 100ms..400ms }
      - { hold: any, every: 500ms..1s, for: 100ms..400ms }
      - { loss: any, every: 500ms..1s, for: 100ms..400ms }
  disk:
    faults:
      - { full-disk: store, at: 1s..2s, for: 100ms..400ms }
      - { read-error: store, at: 0s..1s, for: 100ms..800ms }
      - { slow-sync: store, every: 500ms..1s, for: 100ms..400ms }
      - { power-cut: store, every: 500ms..1s, back-after: 10ms..100ms }
  sync-error: { faults: [{ sync-error: store, at: 0s..1s, for: 100ms..400ms }, { kill: store, every: 500ms..1s, back-after: 10ms }], runs: 100 }
  clocks:
    faults:
      - { clock-jump: any, every: 300ms..1s }
      - { clock-drift: any, every: 500ms..1s, for: 100ms..400ms }
      - { clock-freeze: any, every: 500ms..1s, for: 100ms..400ms }
