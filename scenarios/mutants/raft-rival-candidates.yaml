description: most messages are lost, so candidates of different terms meet
protocol: raft
options: { election-timeout: 100ms..300ms, heartbeat: 50ms, pre-vote: false, sticky-leader: false, reads: index }
nodes: 3
network: { latency: 1ms..30ms }
clients: 1
workload:
  key-value: { operations: 2, within: 4s }
faults:
  - { loss: all, share: 70%, at: 0s, for: 4s }
settle: 4s
check: [invariants]
cases:
  right: { runs: 50 }
  carries-on: { mutant: candidate-carries-on-in-a-higher-term, expect: { violation: any, within: 500 runs } }
