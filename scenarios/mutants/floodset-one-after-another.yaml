description: a decision of five servers must survive when each of them restarts, one after the other
protocol: floodset
nodes: 5
clients: 5
workload:
  propose: { operations: 50, decisions: 10, within: 1s, values: unique, spread: 5ms }
network: lan
faults:                               # far enough apart that one at a time is faulty
  - { crash: n1, at: 1100ms, for: 100ms }
  - { crash: n2, at: 1400ms, for: 100ms }
  - { crash: n3, at: 1700ms, for: 100ms }
  - { crash: n4, at: 2s, for: 100ms }
  - { crash: n5, at: 2300ms, for: 100ms }
settle: 2s
check: [linearizable, agreement]
runs: 100
cases:
  right: { expect: valid }
  decision-in-memory: { mutant: decision-in-memory, expect: { violation: agreement, within: 20 runs } }
