description: the log stays consistent whatever orders an operator gives, to any server and in any sequence
protocol: raft
options: { sticky-leader: true, pre-vote: true }
nodes: 4
spare: 2
clients: 3
zones: { here: [n1, n2, n5], there: [n3, n4, n6] }
workload:
  key-value: { operations: 40, within: 6s, keys: 2 }
network: lan
faults:
  - { name: boss, operate: leader, order: any, every: 300ms..1500ms }
  - { name: moves, operate: leader, order: [add-server, remove-server], every: 500ms..2s }
  - { name: to-the-wrong-one, operate: any, order: any, every: 1s..3s }
  - { crash: any, every: 1s..3s, for: 5ms..500ms }
  - { name: islands, partition: zones, every: 2s..4s, for: 200ms..800ms }
  - { name: upgrade, rolling-restart: majority, at: 1s..3s, down: 20ms..200ms }
settle: 5s
check: [linearizable, invariants]
reach: [members changed]
require: { answered: 60% }
runs: 60
