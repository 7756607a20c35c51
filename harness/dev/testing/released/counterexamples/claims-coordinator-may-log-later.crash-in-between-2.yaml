# atomicity is violated: participant1 has committed transaction t1, which coordinator has aborted.
format: 1
description: "the coordinator tells the participants to commit, and crashes before it has written that down"
protocol: two-phase-commit
mutant: tells-before-it-logs
options: { vote-timeout: 150ms, re-send: 100ms, in-doubt: 200ms, cooperative: true, in-doubt-limit: 0s }
nodes: { coordinator: [coordinator], participant: [participant1, participant2, participant3] }
clients: { names: [c1], target: any, role: coordinator, try: 250ms, timeout: 2s, retry: true }
workload:
  bank: { accounts: 6, transfers: 20, within: 6s }
network: { latency: 3ms, loss: 0%, duplicate: 0% }
settle: 6s
check: [atomicity, linearizable, decided]
expect: { violation: atomicity }
seed: 2
heal: 612.001ms
faults:
  - { name: crash-1.8, crash: coordinator, cut: { handler: message vote, after: 6 }, before: { receive: vote, by: coordinator, nth: 1 }, for: 1ms }
plan:
  - { id: o3, client: c1, at: 600ms, f: transfer, from: a1, to: a5, amount: 1 }
