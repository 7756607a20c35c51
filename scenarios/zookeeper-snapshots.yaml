description: servers take snapshots and drop their logs, and followers that were away are synchronised by SNAP, while servers crash and connections break
protocol: zookeeper
options: { snap-count: 4 }
nodes: { server: 3, resource: 1 }
clients: 3
workload:
  znodes: { operations: 30, within: 8s, hold: 10ms..200ms, write: resource }
network:
  latency: { heavy-tail: { min: 1ms, median: 4ms, max: 200ms } }
  stream-timeout: 400ms
faults:
  - { crash: server, every: 2s..4s, for: 5ms..1s }
  - { name: mid-write, crash: server, between: persists, every: 700ms..2s, for: 5ms..300ms }
  - { name: lonely-leader, partition: leader, every: 3s..6s, for: 300ms..1s }
  - { name: away, partition: server, every: 2s..4s, for: 500ms..1500ms }
  - { disconnect: server <-> server, every: 2s..5s }
settle: 10s
check: [linearizable, invariants]
reach: [snapshot taken, follower got a snapshot]
require: { answered: 60% }
runs: 60
