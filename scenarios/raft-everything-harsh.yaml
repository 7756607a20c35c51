description: all options together stay safe under operator orders and harsh faults
protocol: raft
options: { sticky-leader: true, pre-vote: true, snapshot-every: 5, reads: lease }
nodes: 4
spare: 3
clients: { count: 4, impatient: 5% }
workload:
  key-value: { operations: 80, within: 10s, keys: 2, mix: { read: 5, write: 3, cas: 2 } }
network:
  latency: { heavy-tail: { min: 1ms, median: 6ms, max: 400ms } }
  loss: 1%
  duplicate: 5%
faults:
  - { name: comes, operate: leader, order: add-server, every: 1s..3s }
  - { name: goes, operate: leader, order: remove-server, every: 1s..3s }
  - { name: anew, operate: leader, order: replace-servers, every: 1s..3s }
  - { name: hands-over, operate: leader, order: transfer-leadership, every: 500ms..2s }
  - { crash: any, every: 1s..3s, for: 5ms..500ms }
  - { name: mid-write, crash: any, between: persists, every: 500ms..1s, for: 5ms..200ms }
  - { name: lonely-leader, partition: leader, every: 2s..4s, for: 200ms..1s }
  - { name: deaf, partition: any, direction: in, every: 3s..6s, for: 200ms..800ms }
  - { partition: random-halves, every: 2s..4s, for: 200ms..1s }
  - { name: late-out, hold: any, direction: out, clients: keep, every: 2s..4s, for: 200ms..1s }
  - { pause: any, every: 3s..6s, for: 100ms..800ms }
  - { clock-drift: any, by: -10%..10%, every: 3s..5s, for: 1s..2s }
longest-outage: 30s
settle: 6s
check: [linearizable, invariants]
reach: [snapshot installed, members changed, leadership handed over, read under a lease]
require: { answered: 80% }
runs: 150
matrix: { options: { membership: [joint, single-server] } }
