description: a follower that promised its leader not to vote restarts and is asked for its vote by a server that cannot reach that leader
protocol: raft
options: { reads: lease, drift-bound: 0, heartbeat: 200ms, election-timeout: 400ms..600ms }
nodes: 3
clients: { count: 6, target: any }
workload:
  key-value: { operations: 120, within: 6s, keys: 1, mix: { read: 4, write: 1, cas: 0 } }
strategy: random # the faults below are exact
network: lan
faults:
  - { partition: [[n1], [n3]], every: 500ms..1s, for: 600ms..1500ms } # n2 keeps its links to both
  - { name: restart, crash: n2, every: 100ms..300ms, for: 5ms..20ms }
settle: 4s
check: [linearizable, invariants]
runs: 500
cases:
  forgotten: { mutant: promise-forgotten, expect: { violation: linearizable, within: 500 runs } }
  not-kept: { mutant: lease-without-promise, expect: { violation: linearizable, within: 500 runs } }
