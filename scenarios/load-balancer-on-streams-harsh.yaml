description: a load balancer that uses connections counts load correctly while connections break and workers crash, pause, drain and return
protocol: load-balancer-on-streams
nodes: { balancer: 1, worker: 3..4 }
clients: { count: 8, impatient: 5% }
workload:
  requests: { operations: 120, within: 10s, cost: 5ms..120ms, keys: 12 }
network:
  latency: { heavy-tail: { min: 1ms, median: 4ms, max: 400ms } }
faults:
  - { disconnect: balancer <-> worker, every: 2s..4s }
  - { half-open: balancer <-> worker, every: 2s..4s }
  - { name: worker-down, crash: worker, every: 1s..3s, for: 5ms..1500ms }
  - { name: asleep, pause: worker, every: 2s..4s, for: 200ms..1500ms }
  - { name: balancer-down, crash: balancer, every: 4s..8s, for: 5ms..300ms }
  - { name: mid-send, crash: balancer, between: sends, every: 4s..8s, for: 5ms..100ms }
  - { name: cut-off, partition: worker, every: 2s..5s, for: 200ms..1500ms }
  - { name: deaf, partition: worker, direction: in, every: 4s..8s, for: 200ms..1500ms }
  - { name: late, hold: worker, direction: out, every: 2s..5s, for: 300ms..1s }
  - { operate: worker, order: drain, every: 1s..3s }
  - { name: back, operate: worker, order: serve, every: 500ms..2s }
  - { clock-drift: any, every: 2s..4s, for: 1s..3s }
longest-outage: 30s
settle: 12s # each false suspicion of the last worker costs its clients a timeout of 3s
check: [invariants]
reach: [connection lost with open requests]
require: { answered: 70% }
runs: 300
