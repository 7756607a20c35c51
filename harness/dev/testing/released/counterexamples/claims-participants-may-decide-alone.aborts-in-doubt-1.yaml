# atomicity is violated: participant1 has aborted transaction t1, which coordinator has committed.
format: 1
description: participants that have voted yes lose their coordinator
protocol: two-phase-commit
mutant: aborts-in-doubt
options: { vote-timeout: 150ms, re-send: 100ms, in-doubt: 200ms, cooperative: true, in-doubt-limit: 0s }
nodes: { coordinator: [coordinator], participant: [participant1] }
clients: { names: [c1], target: any, role: coordinator, try: 250ms, timeout: 2s, retry: true }
workload:
  bank: { accounts: 6, transfers: 30, reads: 10, within: 8s }
network: { latency: 3ms, loss: 0%, duplicate: 0% }
settle: 4s
check: [linearizable, invariants]
expect: { violation: any }
seed: 1
heal: 506.001ms
faults:
  - { name: partition-1.3, hold: coordinator -> participant1, when: { reply: ok, by: coordinator, nth: 1 }, for: 220ms }
plan:
  - { id: o2, client: c1, at: 300ms, f: transfer, from: a3, to: a4, amount: 1 }
