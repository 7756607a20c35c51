description: sessions, locks and caches keep their guarantees under all faults that the paper allows
protocol: chubby
options: { snapshot-every: 40 }
nodes: { server: 3..5, resource: 1 }
clients: 4
workload:
  files: { operations: 70, within: 30s, hold: 20ms..300ms, write: resource, mix: { read: 6, write: 2, use: 2 } }
network:
  latency: { heavy-tail: { min: 1ms, median: 4ms, max: 400ms } }
  loss: 1%
  duplicate: 3%
faults:
  - { name: nap, pause: holder, every: 4s..8s, for: 500ms..4s }
  - { name: asleep, pause: any, every: 5s..9s, for: 200ms..3s }
  - { name: server-down, crash: server, every: 4s..8s, for: 5ms..1s }
  - { name: master-down, crash: master, every: 5s..10s, for: 50ms..2s }
  - { name: mid-write, crash: server, between: persists, every: 3s..6s, for: 5ms..300ms }
  - { name: mid-send, crash: master, between: sends, every: 6s..12s, for: 20ms..1s }
  - { name: lonely-master, partition: leader, with: one client, every: 5s..10s, for: 1s..3s }
  - { name: lonely-client, partition: one client, every: 5s..10s, for: 500ms..6s }
  - { name: deaf, partition: server, direction: in, every: 6s..12s, for: 300ms..1500ms }
  - { name: late-answer, hold: leader, direction: out, every: 5s..10s, for: 200ms..1500ms }
  - { name: late-write, hold: resource, direction: in, every: 5s..9s, for: 500ms..4s }
  - { name: resource-down, crash: resource, every: 6s..12s, for: 5ms..500ms }
  - { name: client-down, crash: one client, every: 10s..20s, for: 5ms..500ms }
  - { operate: leader, order: transfer-leadership, every: 6s..12s }
  - { clock-drift: all, every: 3s..6s, for: 1s..3s, by: -0.5%..0.5% } # leases tolerate clocks that differ by 1%
longest-outage: 30s
settle: 15s
check: [linearizable, invariants]
out-of-reach:
  joint consensus: &fixed the servers take no orders to change their members; the scenarios of Raft test that
  members changed: *fixed
  leader removed itself: *fixed
  change of members given up: *fixed
require: { answered: 75% }
runs: 300
