description: a participant that has voted yes is blocked while the coordinator is down, unless another participant knows the outcome or has not voted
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
  coordinator-only: { options: { cooperative: false }, expect: { violation: bounded blocking, within: 10 runs } }
  all-are-in-doubt: { faults: { dead-coordinator: { before: { send: commit, nth: 1 } } }, expect: { violation: bounded blocking, within: 10 runs } }
  one-has-not-voted:
    faults: { dead-coordinator: { before: { send: prepare, nth: 2 } } }
    reach: [in-doubt participant, aborted on being asked]
    expect: valid
  a-coordinator-that-soon-is-back:    # the limit is then its restart time and one request
    options: { cooperative: false }
    faults: { dead-coordinator: { before: { send: commit, nth: 1 }, for: 500ms } }
    reach: [in-doubt participant]
    expect: valid
