description: the replicated log stays consistent, and reads under a lease stay fresh, under all faults that Multi-Paxos claims to tolerate
protocol: multi-paxos
options: { reads: lease, checkpoint: 12 } # clocks drift by at most 5%, so two of them differ by less than the option `drift`
nodes: 3..5
clients: { count: 4, impatient: 5% }
workload:
  key-value: { operations: 80, within: 8s, keys: 2, mix: { read: 4, write: 3, cas: 3 } }
network:
  latency: { heavy-tail: { min: 1ms, median: 6ms, max: 400ms } }
  loss: 2%
  duplicate: 3%
faults:
  - { crash: any, every: 1500ms..3s, for: 5ms..1s }
  - { name: blink, crash: any, every: 800ms..2s, for: 5ms..40ms }
  - { name: mid-write, crash: any, between: persists, every: 700ms..1500ms, for: 5ms..100ms }
  - { name: mid-send, crash: leader, between: sends, every: 2s..4s, for: 20ms..600ms }
  - { name: lonely-leader, partition: leader, with: one client, every: 2s..4s, for: 300ms..800ms }
  - { name: deaf, partition: any, direction: in, every: 3s..6s, for: 200ms..800ms }
  - { partition: random-halves, every: 3s..6s, for: 200ms..800ms }
  - { name: late-out, hold: any, direction: out, clients: keep, every: 2s..4s, for: 200ms..2s }
  - { name: late-leader, hold: leader, clients: keep, every: 1s..3s, for: 100ms..500ms }
  - { pause: any, every: 2s..4s, for: 200ms..1s }
  - { clock-drift: any, every: 2s..4s, for: 1s..3s }
  - { resubmit: any, every: 200ms..800ms }
longest-outage: 30s
settle: 5s
check: [linearizable, invariants]
reach: [dueling prepares, recovered proposal, second leader elected, hole filled, caught up by decisions, caught up by a checkpoint]
require: { answered: 70% }
runs: 300
