description: a leader must not mistake late answers to an old heartbeat for the confirmation of a newer read
protocol: raft
mutant: reads-count-late-answers
options: { heartbeat: 50ms, election-timeout: 150ms..900ms }       # long, so that an old leader takes time to step down
nodes: 5
clients: 4
workload:
  key-value: { operations: 120, within: 6s, keys: 1, mix: { read: 3, write: 2, cas: 0 } }
network: { latency: 5ms..40ms }
faults:
  - { name: late-leader, hold: leader, clients: keep, every: 500ms..1s, for: 300ms..900ms }
settle: 4s
check: [linearizable, invariants]
expect: { violation: linearizable, within: 1000 runs }
runs: 1000
