description: two proposers, three acceptors and two learners decide every request while nodes crash now and then
protocol: paxos
nodes: { proposer: 2, acceptor: 3, learner: 2 }
clients: 3
workload:
  propose: { operations: 40, within: 10s, decisions: 16, values: unique }
network: lan
faults:
  - { crash: any, every: 2s..4s, for: 100ms..500ms }
settle: 3s
check: [linearizable, invariants]
require: { answered: 95% }
runs: 200
