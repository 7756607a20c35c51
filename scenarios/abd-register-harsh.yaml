description: a register on three to five servers stays linearizable under all faults that it claims to tolerate
protocol: abd-register
nodes: 3..5
clients: { count: 6, timeout: 600ms, impatient: 5% }
workload:
  register: { operations: 80, within: 5s, mix: { read: 1, write: 1 } }
network:
  latency: { heavy-tail: { min: 1ms, median: 8ms, max: 400ms } }
  loss: 0.2%
  duplicate: 1%
faults:
  - { crash: any, every: 1s..4s, for: 20ms..500ms }
  - { name: mid-write, crash: any, between: persists, every: 200ms..600ms, for: 5ms..30ms }
  - { partition: random-halves, every: 1s..3s, for: 100ms..500ms }
  - { name: one-way, partition: any, direction: out, every: 1s..3s, for: 100ms..500ms }
  - { hold: any, clients: keep, every: 300ms..1s, for: 50ms..300ms }
  - { pause: any, every: 1s..3s, for: 50ms..300ms }
  - { loss: all, clients: keep, at: 0s..1s, share: 10%..40% }
  - { duplicate: all, clients: keep, at: 0s..1s, share: 5%..40% }
  - { clock-drift: any, every: 2s..4s, for: 1s..3s }
longest-outage: 30s
settle: 4s
check: [linearizable, invariants]
require: { answered: 75% }
limits: { latency.p50: 105ms }
runs: 300
