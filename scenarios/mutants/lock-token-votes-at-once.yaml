description: a restarted server must keep the promise that it made to the coordinator before, although it is not on disk
protocol: lock-token
mutant: votes-at-once
options: { longest-lease: 600ms, reign: 600ms, election-timeout: 200ms..400ms }
nodes: { server: 3, resource: 1 }
clients: 3
workload:
  lock: { operations: 40, within: 10s, lease: 600ms, hold: 200ms..550ms, write: resource }
network: lan
faults:
  - { name: apart, partition: "server1 -> server2", at: 0s, for: 10s }
  - { name: apart-too, partition: "server2 -> server1", at: 0s, for: 10s }
  - { name: blink, crash: server3, every: 300ms..900ms, for: 5ms..20ms }
  - { name: late-news, hold: "server3 -> server1", every: 400ms..900ms, for: 300ms..700ms }
settle: 10s
check: [invariants]
expect: { violation: mutual-exclusion, within: 100 runs }
runs: 100
cases:
  votes-at-once: {}
  waits-for-a-reign: { mutant: none, expect: valid }
