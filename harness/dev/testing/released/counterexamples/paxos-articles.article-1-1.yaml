# linearizable is violated: key d1: process 1, "propose d1 1000002 -> 1000002" in [920.000 ms, 932.000 ms], but no order of the 1 operation around it explains it (the state there can only be {"value":1000001}); the longest linearizable prefix ends before it.
format: 1
description: "a second proposer overwrites what a majority has, as nothing is numbered and nobody has promised the first anything"
protocol: paxos
mutant: seed-article
options: { presence: 40ms, absence: 150ms, patience: 100ms, back-off: 10ms..40ms }
nodes: { proposer: [proposer1, proposer2], acceptor: [acceptor1], learner: [learner] }
clients: { names: [c1, c2], target: leader, role: proposer, try: 300ms, timeout: 2s, retry: true }
workload:
  propose: { operations: 2, within: 1s, decisions: 1, values: unique, spread: 1s }
network: { latency: 3ms, loss: 0%, duplicate: 0% }
settle: 3s
check: [linearizable]
expect: { violation: linearizable }
seed: 1
heal: 920ms
faults: []
plan: []
