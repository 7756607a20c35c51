description: the coordinator and the participants crash between any two effects, and messages are lost and duplicated
claim:
  says: two-phase commit makes a distributed transaction take effect everywhere or nowhere, whichever node crashes
  source: Gray 1978
  because: yes votes and decisions are on disk before they are sent, and a participant that has voted yes waits for the decision
protocol: two-phase-commit
nodes: { coordinator: 1, participant: 3 }
clients: 3
workload:
  bank: { accounts: 6, transfers: 30, reads: 10, within: 8s }
network:
  latency: { heavy-tail: { min: 1ms, median: 6ms, max: 300ms } }
  loss: 1%
  duplicate: 2%
faults:
  - { crash: participant, between: persists, every: 500ms..1500ms, for: 5ms..300ms }
  - { crash: coordinator, between: sends, every: 1s..3s, for: 5ms..600ms }
  - { partition: participant, every: 2s..4s, for: 100ms..800ms }
settle: 4s
check: [linearizable, invariants]
require: { answered: 70% }
runs: 100
