description: a fenced lock in a replicated log has one holder at a time and loses no write under all faults that it claims to tolerate
protocol: lock-consensus
options: { snapshot-every: 25 }
nodes: { server: 3..5, resource: 1 }
clients: 4
workload:
  lock: { operations: 24, within: 28s, lease: 700ms, hold: 10ms..800ms, extend: true, write: resource }
network:
  latency: { heavy-tail: { min: 1ms, median: 4ms, max: 400ms } }
  loss: 1%
  duplicate: 3%
faults:
  - { name: nap, pause: holder, every: 2s..5s, for: 200ms..2s }
  - { name: asleep, pause: any, every: 4s..8s, for: 200ms..2s }
  - { name: server-down, crash: server, every: 2s..4s, for: 5ms..1s }
  - { name: leader-down, crash: leader, every: 4s..8s, for: 50ms..1s }
  - { name: mid-write, crash: server, between: persists, every: 1s..3s, for: 5ms..300ms }
  - { name: mid-send, crash: leader, between: sends, every: 4s..8s, for: 20ms..1s }
  - { name: lonely-leader, partition: leader, with: one client, every: 4s..8s, for: 300ms..1500ms }
  - { name: deaf, partition: server, direction: in, every: 4s..8s, for: 300ms..1500ms }
  - { name: late-answer, hold: leader, direction: out, every: 4s..8s, for: 200ms..1200ms }
  - { name: late-write, hold: resource, direction: in, every: 5s..9s, for: 300ms..1500ms }
  - { name: resource-down, crash: resource, every: 4s..8s, for: 5ms..500ms }
  - { name: client-down, crash: one client, every: 10s..20s, for: 5ms..500ms }
  - { operate: leader, order: transfer-leadership, every: 6s..12s }
  - { clock-drift: all, every: 3s..6s, for: 1s..3s, by: -0.5%..0.5% } # leases tolerate clocks that differ by 1%
longest-outage: 30s
settle: 12s
check: [invariants]
out-of-reach:
  joint consensus: &fixed the servers take no orders to change their members; the scenarios of Raft test that
  members changed: *fixed
  leader removed itself: *fixed
  change of members given up: *fixed
  read waited for a round: &no-reads clients that use the lock never ask who holds it; lock-consensus-history does
  read under a lease: *no-reads
require: { answered: 75% }
runs: 300
