# linearizable is violated: key d1: process 0, "propose d1 1000001 -> 1000001" in [1000.000 ms, 1012.000 ms], but nothing ran beside it, and what came before does not explain it (the state there can only be {"value":1}); the longest linearizable prefix ends before it.
format: 1
description: "one node's acceptance is taken for a decision, so whoever proposes is told that its own value was decided"
protocol: paxos
mutant: seed-article-2
options: { presence: 40ms, absence: 150ms, patience: 100ms, back-off: 10ms..40ms }
nodes: { proposer: [proposer1], acceptor: [acceptor1], learner: [learner] }
clients: { names: [c1], target: leader, role: proposer, try: 300ms, timeout: 2s, retry: true }
workload:
  propose: { operations: 2, within: 1s, decisions: 1, values: unique, spread: 1s }
network: { latency: 3ms, loss: 0%, duplicate: 0% }
settle: 3s
check: [linearizable]
expect: { violation: linearizable }
seed: 1
heal: 1s
faults: []
plan:
  - { id: o1, client: c1, at: 600ms, f: propose, key: d1, value: 1 }
