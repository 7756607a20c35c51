description: participants that have voted yes lose their coordinator
claim:
  says: a participant that waits too long for the decision can abort on its own
  source: folklore ("heuristic decisions"); infinispan issue 18143
  only-if: it has not voted yes
  because: after that vote the coordinator may have committed and told others
protocol: two-phase-commit
nodes: { coordinator: 1, participant: 3 }
clients: 3
workload:
  bank: { accounts: 6, transfers: 30, reads: 10, within: 8s }
network: lan
faults:
  - { crash: coordinator, between: sends, every: 500ms..1500ms, for: 500ms..2s }
  - { partition: participant, every: 1s..2s, for: 300ms..1500ms }
settle: 4s
check: [linearizable, invariants]
runs: 100
cases:
  waits: { expect: valid }
  aborts-in-doubt: { mutant: aborts-in-doubt, expect: { violation: any, within: 100 runs } }
