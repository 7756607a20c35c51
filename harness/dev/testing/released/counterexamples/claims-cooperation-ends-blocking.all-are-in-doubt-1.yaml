# bounded blocking is violated: participant1 was in doubt about transaction t1 for 1006 ms, and the limit is 1000 ms.
format: 1
description: "who has voted yes and hears nothing more is blocked for as long as the coordinator is dead, unless another participant knows the outcome, or has not voted"
protocol: two-phase-commit
options: { vote-timeout: 150ms, re-send: 100ms, in-doubt: 200ms, cooperative: true, in-doubt-limit: 1s }
nodes: { coordinator: [coordinator], participant: [participant1] }
clients: { names: [c1], target: any, role: coordinator, try: 250ms, timeout: 1s, retry: true }
workload:
  bank: { accounts: 3, transfers: 8, reads: 2, within: 12s }
network: { latency: 3ms, loss: 0%, duplicate: 0% }
settle: 8s
check: [linearizable, invariants]
expect: { violation: bounded blocking }
seed: 1
heal: 2.602001s
faults:
  - { name: dead-coordinator, crash: coordinator, before: { send: commit, nth: 1 }, for: 1s }
plan:
  - { id: o1, client: c1, at: 1.59s, f: read, accounts: [a1, a2, a3] }
