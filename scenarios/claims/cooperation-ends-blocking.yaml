description: a participant that has voted yes is blocked while the coordinator is down, unless another participant knows the outcome or has not voted
claim:
  says: two-phase commit continues without its coordinator when the participants ask each other
  source: Bernstein, Hadzilacos, Goodman 1987, §7.4
  only-if: one of them knows the outcome or has not voted yet
  because: if all have voted yes and none has received the decision, only the coordinator knows it
protocol: two-phase-commit
options: { in-doubt-limit: 1s }       # the check "bounded blocking" says how long it was
nodes: { coordinator: 1, participant: 3 }
clients: { count: 1, timeout: 1s }    # one transaction at a time
workload:
  bank: { accounts: 3, transfers: 8, reads: 2, within: 12s }      # one account each, so every transfer needs two
network: lan
faults:
  - name: dead-coordinator
    crash: coordinator
    before: { send: commit, nth: 2 }  # one participant has received the commit, and one or two have not
    for: 4s
settle: 8s
check: [linearizable, invariants]
runs: 50
cases:
  cooperative: { reach: [in-doubt participant, outcome learned from another participant], expect: valid }
  all-are-in-doubt: { faults: { dead-coordinator: { before: { send: commit, nth: 1 } } }, expect: { violation: bounded blocking, within: 10 runs } }
  one-has-not-voted:
    faults: { dead-coordinator: { before: { send: prepare, nth: 2 } } }
    reach: [in-doubt participant, aborted on being asked]
    expect: valid
