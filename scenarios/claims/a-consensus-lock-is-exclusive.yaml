description: the end of a lease must be a command in the log; servers that check their own clocks would disagree about the holder
claim:
  says: nodes that agree on the lock holder by consensus have one holder at a time, even when nodes fail
  source: folklore
  only-if: they also agree by consensus on when a lease ends
  because: servers that end leases by their own clocks disagree about the holder after the same log
protocol: lock-consensus
nodes: { server: 3, resource: 1 }
clients: 3
workload:
  lock: { operations: 16, within: 20s, lease: 500ms, hold: 50ms..400ms, write: resource }
network: lan
faults:
  - { name: holder-down, crash: holder, every: 1s..3s, for: 100ms..1s }
  - { name: leader-down, crash: leader, every: 1s..3s, for: 100ms..1s }
  - { name: behind, partition: server, every: 1s..3s, for: 300ms..1s }
settle: 8s
check: [invariants]
reach: [lease ran out]
runs: 50
cases:
  in-the-log: { expect: valid }
  each-its-own: { mutant: replicas-expire-by-their-clocks, expect: { violation: one grant a token, within: 50 runs } }
  the-leader-before: { mutant: compares-two-clocks, expect: { violation: any, within: 50 runs } }
