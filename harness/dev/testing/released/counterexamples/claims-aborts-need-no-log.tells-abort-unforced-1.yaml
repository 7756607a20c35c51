# atomicity is violated: coordinator has committed transaction t1, which participant2 has aborted.
format: 1
description: a participant that has told another to abort must not have forgotten that when it is asked for its vote at last
protocol: two-phase-commit
mutant: tells-abort-unforced
options: { vote-timeout: 3s, re-send: 100ms, in-doubt: 200ms, cooperative: true, in-doubt-limit: 0s }
nodes: { coordinator: [coordinator], participant: [participant1, participant2] }
clients: { names: [c1], target: any, role: coordinator, try: 250ms, timeout: 4s, retry: true }
workload:
  bank: { accounts: 2, transfers: 3, reads: 1, within: 2s }
network: { latency: 3ms, loss: 0%, duplicate: 0% }
settle: 4s
check: [linearizable, invariants]
expect: { violation: atomicity }
seed: 1
heal: 680ms
faults:
  - { name: gave-its-word, crash: participant2, after: { send: abort, by: participant2, nth: 1 }, for: 1ms }
  - { name: late-question, hold: coordinator -> participant2, at: 0s, for: 751ms }
plan:
  - { id: o1, client: c1, at: 450ms, f: read, accounts: [a1, a2] }
