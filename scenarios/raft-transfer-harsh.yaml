description: leadership is transferred while servers crash and are cut off, with pre-vote, leader stickiness and lease reads
protocol: raft
options: { pre-vote: true, reads: lease, heartbeat: 50ms, election-timeout: 150ms..300ms, snapshot-every: 20 }
nodes: 3
clients: { count: 4, impatient: 5% }
workload:
  key-value: { operations: 80, within: 10s, keys: 2, mix: { read: 5, write: 3, cas: 2 } }
network:
  latency: { heavy-tail: { min: 1ms, median: 6ms, max: 400ms } }
  loss: 1%
  duplicate: 5%
faults:
  - { name: hands-over, operate: leader, order: transfer-leadership, every: 300ms..1s }
  - { crash: any, every: 1s..3s, for: 5ms..500ms }
  - { name: mid-write, crash: any, between: persists, every: 500ms..1s, for: 5ms..200ms }
  - { name: mid-send, crash: leader, between: sends, every: 2s..4s, for: 20ms..500ms }
  - { name: lonely-leader, partition: leader, every: 3s..6s, for: 200ms..800ms }
  - { name: deaf, partition: any, direction: in, every: 3s..6s, for: 200ms..800ms }
  - { name: late-out, hold: any, direction: out, clients: keep, every: 2s..4s, for: 200ms..1s }
  - { name: late-leader, hold: leader, clients: keep, every: 2s..4s, for: 200ms..500ms }
  - { pause: any, every: 3s..6s, for: 100ms..500ms }
  - { clock-drift: any, by: -10%..10%, every: 3s..5s, for: 1s..2s }
longest-outage: 30s
settle: 5s
check: [linearizable, invariants]
reach: [leadership handed over, transfer given up, read under a lease, pre-vote refused]
require: { answered: 70% }
runs: 300
