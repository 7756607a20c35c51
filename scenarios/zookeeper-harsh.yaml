description: transactions, sessions, watches and locks keep their guarantees under all faults that ZooKeeper claims to tolerate
protocol: zookeeper
nodes: { server: 5..6, resource: 1 }
clients: 4
workload:
  znodes: { operations: 36, within: 15s, hold: 10ms..500ms, write: resource, mix: { read: 2, peek: 2, swap: 3, use: 4, close: 2, pass: 1 } }
network:
  latency: { heavy-tail: { min: 1ms, median: 4ms, max: 400ms } }
  loss: 1%
  stream-timeout: 400ms # like ZooKeeper's sockets, after the sync limit
faults:
  - { crash: server, every: 3s..6s, for: 5ms..1s }
  - { name: mid-write, crash: server, between: persists, every: 700ms..3s, for: 5ms..300ms }
  - { name: mid-send, crash: leader, between: sends, every: 3s..6s, for: 20ms..500ms }
  - { name: lonely-leader, partition: leader, every: 4s..8s, for: 300ms..1s }
  - { name: deaf, partition: server, direction: in, every: 4s..8s, for: 300ms..1s }
  - { partition: random-halves, every: 4s..8s, for: 300ms..1s }
  - { name: late-out, hold: server, direction: out, clients: keep, every: 3s..6s, for: 200ms..1s }
  - { disconnect: server <-> server, every: 2s..5s }
  - { half-open: server <-> server, every: 3s..6s }
  - { name: asleep, pause: server, every: 3s..6s, for: 200ms..1s }
  - { name: nap, pause: holder, when: { fact: acquired, nth: 1..6 }, for: 2s..4s }
  - { name: lonely-client, partition: one client, every: 5s..10s, for: 500ms..4s }
  - { name: client-down, crash: one client, every: 3s..8s, for: 5ms..500ms }
  - { clock-drift: any, every: 3s..6s, for: 1s..3s }
longest-outage: 30s
settle: 10s
check: [linearizable, invariants]
out-of-reach:
  snapshot taken: snapshots are turned off; see zookeeper-snapshots
  follower got a snapshot: snapshots are turned off; see zookeeper-snapshots
require: { answered: 70% }
runs: 150
