description: after a partition that lasts longer than a suspicion, each side considers the other dead; they must find each other again
protocol: swim
nodes: 4
clients: 2
workload:
  members: { operations: 20, within: 6s }
network: lan
faults:
  - { partition: halves, at: 500ms..1s, for: 3s..4s }
settle: 5s
check: [invariants]
runs: 50
cases:
  pings-the-dead-too:
    reach: [a member returned from the dead]
  forgets-the-dead:
    mutant: forgets-the-dead
    expect: { violation: accuracy in the end, within: 5 runs }
