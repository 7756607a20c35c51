description: every command on a lock in a replicated log takes effect once, in one order, whichever server leads
protocol: lock-consensus
options: { patience: 3s }
nodes: { server: 5, resource: 0 }
clients: 4
workload:
  lease: { operations: 60, within: 15s, lease: 600ms }
network:
  latency: { heavy-tail: { min: 1ms, median: 6ms, max: 400ms } }
  loss: 1%
  duplicate: 3%
faults:
  - { crash: server, every: 1s..3s, for: 5ms..1s }
  - { name: mid-write, crash: server, between: persists, every: 500ms..2s, for: 5ms..300ms }
  - { name: lonely-leader, partition: leader, with: one client, every: 3s..6s, for: 300ms..1500ms }
  - { name: late-leader, hold: leader, direction: out, every: 2s..5s, for: 400ms..900ms }
  - { pause: any, every: 2s..4s, for: 200ms..2s }
  - { name: client-down, crash: one client, every: 5s..10s, for: 5ms..500ms }
  - { clock-drift: any, every: 2s..4s, for: 1s..3s }
settle: 6s
check: [linearizable, lease-lasts, invariants]
require: { answered: 75% }
runs: 300
