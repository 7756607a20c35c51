description: a replicated log on five or six servers stays safe under all faults that it claims to tolerate, and answers again afterwards
protocol: raft
nodes: 5..6
spare: 1
clients: { count: 4, impatient: 5% }
workload:
  key-value: { operations: 60, within: 10s, keys: 3, mix: { read: 4, write: 4, cas: 2 } }
network:
  latency: { heavy-tail: { min: 1ms, median: 6ms, max: 400ms } }
  loss: 1%
  duplicate: 3%
faults:
  - { crash: any, every: 1s..3s, for: 5ms..1s }
  - { name: mid-write, crash: any, between: persists, every: 300ms..1s, for: 5ms..300ms }
  - { name: mid-send, crash: leader, between: sends, every: 2s..5s, for: 20ms..1s }
  - { name: lonely-leader, partition: leader, every: 3s..6s, for: 300ms..1500ms }
  - { name: deaf, partition: any, direction: in, every: 3s..6s, for: 300ms..1500ms }
  - { partition: random-halves, every: 3s..6s, for: 300ms..1500ms }
  - { name: late-out, hold: any, direction: out, clients: keep, every: 2s..5s, for: 500ms..4s }
  - { name: late-leader, hold: leader, clients: keep, every: 2s..4s, for: 400ms..700ms }
  - { resubmit: any, every: 100ms..1s }
  - { pause: any, every: 2s..4s, for: 200ms..2s }
  - { clock-drift: any, every: 2s..4s, for: 1s..3s }
longest-outage: 30s
settle: 4s
check: [linearizable, invariants]
out-of-reach:
  change of members given up: a leader must last for ten election time-outs, and these faults depose it sooner; see raft-newcomer-stays-silent
require: { answered: 70% }
runs: 300
