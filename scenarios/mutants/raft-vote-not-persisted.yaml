description: a server that loses its vote in a crash must be caught when it votes twice in a term
protocol: raft
mutant: vote-not-persisted
options: { heartbeat: 50ms, election-timeout: 150ms..300ms }
nodes: 3
clients: 2
workload:
  key-value: { operations: 20, within: 5s, keys: 1 }
network:                              # so slow that two servers often run for election in one term
  latency: { heavy-tail: { min: 5ms, median: 40ms, max: 1s } }
  duplicate: 5%
faults:
  - { name: just-voted, crash: any, between: sends, every: 200ms..600ms, for: 5ms..60ms }
settle: 10s                           # on this network an election can take several seconds
check: [linearizable, invariants]
expect: { violation: election safety, within: 500 runs }
runs: 500
