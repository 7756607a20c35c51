# atomicity is violated: participant2 has committed transaction t1, which coordinator has aborted.
format: 1
description: the coordinator dies with a decision that only one participant has heard
protocol: two-phase-commit
mutant: tells-before-it-logs
options: { vote-timeout: 150ms, re-send: 100ms, in-doubt: 200ms, cooperative: true, in-doubt-limit: 0s }
nodes: { coordinator: [coordinator], participant: [participant1, participant2] }
clients: { names: [c1], target: any, role: coordinator, try: 250ms, timeout: 2s, retry: true }
workload:
  bank: { accounts: 6, transfers: 20, within: 10s }
network: { latency: 3ms, loss: 0%, duplicate: 0% }
settle: 10s
check: [atomicity, linearizable, decided]
expect: { violation: atomicity }
seed: 1
heal: 2.912001s
faults:
  - { name: dies-knowing, crash: coordinator, before: { send: commit, nth: 2 }, for: 1ms }
plan:
  - { id: o8, client: c1, at: 2.9s, f: transfer, from: a3, to: a2, amount: 1 }
