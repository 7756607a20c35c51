description: members join and leave through joint consensus while servers crash and are cut off
protocol: raft
options: { sticky-leader: true, pre-vote: true, snapshot-every: 20 }
nodes: 4
spare: 3
clients: { count: 4, impatient: 5% }
workload:
  key-value: { operations: 60, within: 10s, keys: 3, mix: { read: 4, write: 4, cas: 2 } }
strategy: random # other strategies add so many faults that members rarely change
network:
  latency: { heavy-tail: { min: 1ms, median: 6ms, max: 400ms } }
  loss: 1%
  duplicate: 3%
faults:
  - { name: comes, operate: leader, order: add-server, every: 1s..3s }
  - { name: goes, operate: leader, order: remove-server, every: 1s..3s }
  - { name: anew, operate: leader, order: replace-servers, every: 1s..3s }
  - { crash: any, every: 1s..3s, for: 5ms..1s }
  - { name: mid-write, crash: any, between: persists, every: 300ms..1s, for: 5ms..300ms }
  - { name: mid-send, crash: leader, between: sends, every: 2s..5s, for: 20ms..1s }
  - { name: lonely-leader, partition: leader, every: 2s..4s, for: 300ms..1500ms }
  - { name: deaf, partition: any, direction: in, every: 3s..6s, for: 300ms..1500ms }
  - { partition: random-halves, every: 2s..4s, for: 300ms..1500ms }
  - { name: late-out, hold: any, direction: out, clients: keep, every: 2s..5s, for: 500ms..4s }
  - { pause: any, every: 2s..4s, for: 200ms..2s }
  - { clock-drift: any, every: 2s..4s, for: 1s..3s }
longest-outage: 30s
settle: 5s
check: [linearizable, invariants]
reach: [members changed, joint consensus, leader removed itself, log overwritten]
require: { answered: 60% }
runs: 300
cases:
  joint: {}
  one-by-one: { options: { membership: single-server }, reach: [members changed, leader removed itself, log overwritten] }
