# liveness is violated: c1 (asking: propose 2000001 for d1) was not answered within 3s after everything had healed at 100ms
format: 1
description: "a number is looked for in a list of pairs and never found, so that nothing is ever decided"
protocol: paxos
mutant: seed-article-3
options: { presence: 40ms, absence: 150ms, patience: 100ms, back-off: 10ms..40ms }
nodes: { proposer: [proposer1], acceptor: [acceptor1], learner: [learner] }
clients: { names: [c1], target: leader, role: proposer, try: 300ms, timeout: 2s, retry: true }
workload:
  propose: { operations: 2, within: 1s, decisions: 1, values: unique, spread: 1s }
network: { latency: 3ms, loss: 0%, duplicate: 0% }
settle: 3s
check: [linearizable]
expect: { violation: liveness }
seed: 1
heal: 100ms
faults: []
plan: []
