description: the coordinator tells the participants to commit and crashes before it has logged the decision
claim:
  says: a coordinator can send its decision first and log it while the messages travel
  source: folklore; Gray 1978 forces the log first
  only-if: it does not crash in between
  because: after the crash it presumes an abort, although a participant has committed
protocol: two-phase-commit
mutant: tells-before-it-logs
nodes: { coordinator: 1, participant: 3 }
clients: 2
workload:
  bank: { accounts: 6, transfers: 20, within: 6s }
network: lan
settle: 6s
check: [atomicity, linearizable, decided]
cases:
  no-crash: { expect: valid, runs: 100 }
  crash-in-between:
    faults:
      - { crash: coordinator, between: sends, every: 500ms..1500ms, for: 100ms..1s }
    expect: { violation: atomicity, within: 200 runs }
    runs: 200
