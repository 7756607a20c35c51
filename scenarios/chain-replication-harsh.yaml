description: the chain stays linearizable while its servers and masters crash, pause and lose touch
protocol: chain-replication
nodes: { server: 3, master: 3 }
clients: 5
workload:
  key-value: { operations: 100, within: 10s, keys: 2 }
network:
  latency: { heavy-tail: { min: 1ms, median: 4ms, max: 300ms } }
  loss: 1%
  duplicate: 3%
faults:
  - { name: server-down, crash: server, every: 2s..4s, for: 5ms..1500ms }
  - { name: mid-write, crash: server, between: persists, every: 1s..3s, for: 5ms..200ms }
  - { name: master-down, crash: leader, every: 3s..6s, for: 5ms..1s }
  - { name: lonely-master, partition: leader, every: 4s..8s, for: 300ms..1s }
  - { name: cut-off, partition: server, clients: keep, every: 2s..4s, for: 500ms..2s }
  - { name: zombie, partition: server -> master, every: 2s..4s, for: 700ms..2s }
  - { name: late, hold: server, direction: out, clients: keep, every: 3s..6s, for: 300ms..1500ms }
  - { name: asleep, pause: server, every: 3s..6s, for: 200ms..1s }
  - { resubmit: any, every: 200ms..1s }
  - { clock-drift: any, every: 2s..4s, for: 1s..3s }
settle: 6s
check: [linearizable, invariants]
require: { answered: 70% }
runs: 100
