description: each balancing policy chooses workers by its own rule while workers crash, pause, drain and return
protocol: load-balancer
nodes: { balancer: 1, worker: 4 }
clients: 8
workload:
  requests: { operations: 120, within: 10s, cost: 5ms..120ms, keys: 12 }
network:
  latency: { heavy-tail: { min: 1ms, median: 4ms, max: 400ms } }
  loss: 1%
  duplicate: 2%
faults:
  - { name: worker-down, crash: worker, every: 1s..3s, for: 5ms..1500ms }
  - { name: asleep, pause: worker, every: 1s..3s, for: 200ms..1500ms }
  - { name: balancer-down, crash: balancer, every: 4s..8s, for: 5ms..300ms }
  - { name: mid-send, crash: balancer, between: sends, every: 4s..8s, for: 5ms..100ms }
  - { name: balancer-asleep, pause: balancer, every: 4s..8s, for: 50ms..600ms }
  - { name: cut-off, partition: worker, every: 2s..5s, for: 200ms..1500ms }
  - { name: deaf, partition: worker, direction: in, every: 3s..6s, for: 200ms..1500ms }
  - { name: late, hold: worker, direction: out, every: 2s..5s, for: 300ms..1s }
  - { name: doubled, duplicate: all, every: 2s..5s, for: 200ms..1s, share: 10%..50% }
  - { operate: worker, order: drain, every: 1s..3s }
  - { name: back, operate: worker, order: serve, every: 500ms..2s }
  - { slow: worker, every: 2s..5s, for: 300ms..1s, extra: 5ms..40ms }
  - { clock-drift: any, every: 2s..4s, for: 1s..3s }
settle: 6s
check: [invariants]
require: { answered: 70% }
runs: 60
cases:
  least-connections: { options: { policy: least-connections } }
  random: { options: { policy: random } }
  round-robin: { options: { policy: round-robin } }
  weighted: { options: { policy: weighted } }
  two-choices: { options: { policy: two-choices } }
  hash: { options: { policy: hash } }
