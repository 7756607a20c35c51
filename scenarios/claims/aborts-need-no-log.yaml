description: a participant that told another one to abort must remember that when it is asked to vote
claim:
  says: with presumed abort, a participant need not force an abort to its log
  source: Mohan, Lindsay, Obermarck 1986
  only-if: it has not told another participant about the abort
  because: a participant that has lost its abort votes yes when it is asked later
protocol: two-phase-commit
options: { vote-timeout: 3s }         # the coordinator waits for the vote that is late
nodes: { coordinator: 1, participant: 2 }
clients: { count: 1, timeout: 4s }
workload:
  bank: { accounts: 2, transfers: 3, reads: 1, within: 2s }
network: lan
faults:
  - { name: late-question, hold: coordinator -> participant2, at: 0s, for: 2s }
  - { name: gave-its-word, crash: participant2, after: { send: abort, nth: 1, by: participant2 }, for: 50ms }
settle: 4s
check: [linearizable, invariants]
runs: 50
cases:
  right: { reach: [aborted on being asked], expect: valid }
  tells-abort-unforced: { mutant: tells-abort-unforced, expect: { violation: atomicity, within: 20 runs } }
