# liveness is violated: c1 (asking: propose 2000001 for d1) was not answered within 8s after everything had healed at 0s
format: 1
description: "a prepare request and its promises take longer than the same patience each time, so no proposal is ever issued"
protocol: paxos
mutant: never-waits-longer
options: { presence: 40ms, absence: 150ms, patience: 100ms, back-off: 10ms..40ms }
nodes: { proposer: [proposer1], acceptor: [acceptor1], learner: [learner] }
clients: { names: [c1], target: leader, role: proposer, try: 300ms, timeout: 6s, retry: true }
workload:
  propose: { operations: 10, within: 10s, decisions: 5, values: unique, spread: 10ms }
network: { latency: 62.5ms, loss: 0%, duplicate: 0% }
settle: 8s
check: [linearizable, invariants]
expect: { violation: liveness }
seed: 1
heal: 0s
faults: []
plan: []
