description: Paxos never chooses two values under all faults that it claims to tolerate, and decides every request afterwards
protocol: paxos
nodes: { proposer: 3, acceptor: 3..4, learner: 2 }
clients: { count: 4, target: any, impatient: 5% }
workload:
  propose: { operations: 60, within: 6s, decisions: 12, values: unique, spread: 500ms }
network:
  latency: { heavy-tail: { min: 1ms, median: 6ms, max: 400ms } }
  loss: 8%
  duplicate: 5%
faults:
  - { crash: any, every: 1s..2s, for: 5ms..300ms }
  - { name: forgetful, crash: acceptor, every: 400ms..1s, for: 5ms..60ms }
  - { name: mid-vote, crash: acceptor, between: persists, every: 500ms..1500ms, for: 5ms..60ms }
  - { name: mid-proposal, crash: proposer, between: sends, every: 300ms..1s, for: 5ms..100ms }
  - name: three-presidents # none of them receives a higher number
    partition: [proposer3 -> proposer2, proposer3 -> proposer1, proposer2 -> proposer1]
    every: 1s..2s
    for: 500ms..1500ms
  - { name: lonely-president, partition: president, every: 2s..4s, for: 200ms..600ms }
  - { name: deaf, partition: any, direction: in, every: 2s..4s, for: 200ms..600ms }
  - { partition: random-halves, every: 3s..5s, for: 200ms..600ms }
  - { name: late-acceptor, hold: acceptor, direction: in, every: 400ms..1s, for: 100ms..600ms }
  - { pause: any, every: 2s..4s, for: 200ms..600ms }
  - { clock-drift: any, every: 2s..4s, for: 1s..3s }
  - { resubmit: any, every: 200ms..800ms }
longest-outage: 30s
settle: 6s
check: [linearizable, invariants]
reach: [dueling prepares, proposal refused, recovered proposal, presidency changed]
require: { answered: 70% }
runs: 300
