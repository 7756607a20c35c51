description: a replicated log stays safe on links that are jammed, narrow or out of order, and that replay old messages
protocol: raft
nodes: 5
clients: 4
workload:
  key-value: { operations: 40, within: 6s, keys: 2, mix: { read: 4, write: 4, cas: 2 } }
network:
  latency: { heavy-tail: { min: 1ms, median: 5ms, max: 300ms } }
  loss: 1%
faults:
  - { jam: any, every: 1s..3s, for: 200ms..1s }
  - { name: narrow, bandwidth: leader, direction: out, every: 1s..3s, for: 300ms..1s, rate: 10/s..60/s }
  - { reorder: all, clients: keep, at: 0s..2s, for: 2s..4s, within: 5ms..60ms }
  - { slow-lane: all, at: 0s..2s, for: 2s..4s }
  - { name: burst, duplicate: any, every: 1s..3s, for: 200ms..1s, copies: 2..5 }
  - { name: echo, duplicate: all, share: 2%..10%, at: 0s..1s, for: 3s..5s, late: 200ms..3s }
  - { crash: any, every: 1s..3s, for: 5ms..500ms } # a replayed message may reach a restarted server
  - { swizzle: minority, at: 1s..4s, for: 500ms..2s }
  - { name: holes, partition: partial, every: 2s..4s, for: 200ms..800ms }
settle: 4s
check: [linearizable, invariants]
reach: [second leader elected]
require: { answered: 75% }
runs: 60
