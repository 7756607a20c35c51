description: a timeout that is measured on the wall clock expires early when the clock is set forward
protocol: failure-detector
mutant: wall-clock
nodes: 3
clients: 1
workload:
  members: { operations: 10, within: 4s }
network: lan
faults:
  - { clock-jump: any, at: 1s..3s, by: 1s..10s }
settle: 3s
check: [invariants]
expect: { violation: silence before suspicion, within: 50 runs }
