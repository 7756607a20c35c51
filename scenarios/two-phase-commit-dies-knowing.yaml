description: the coordinator dies after only one participant has received the decision
protocol: two-phase-commit
nodes: { coordinator: 1, participant: 3 }
clients: 2
workload:
  bank: { accounts: 6, transfers: 20, within: 10s }
faults:
  - name: dies-knowing
    crash: coordinator
    before: { send: commit, nth: 2 }
    for: 3s..6s
  - { hold: participant1 -> participant2, every: 2s..4s, for: 500ms..2s }
settle: 10s
check: [atomicity, linearizable, decided]     # the bank is one object with all its accounts
reach: [in-doubt participant]
cases:
  right: { expect: valid }
  every-point: { faults: { dies-knowing: { before: every effect } }, expect: valid }   # enumerated, not drawn
  tells-before-it-logs: { mutant: tells-before-it-logs, expect: { violation: atomicity, within: 50 runs } }
