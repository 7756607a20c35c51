description: servers crash just after they have voted, and take part in the next election at once
claim:
  says: a server can keep its vote in memory, because an election takes only milliseconds
  source: folklore; refuted by Ongaro, Ousterhout 2014, Figure 2
  only-if: it never restarts within the term
  because: a server that has lost its vote votes again, and one term gets two leaders
protocol: raft
options: { heartbeat: 50ms, election-timeout: 150ms..300ms }
nodes: 3
clients: 2
workload:
  key-value: { operations: 20, within: 5s, keys: 1 }
network:
  latency: { heavy-tail: { min: 5ms, median: 40ms, max: 1s } }
  duplicate: 5%
settle: 4s
check: [linearizable, invariants]
mutant: vote-not-persisted
cases:
  nobody-restarts: { faults: [], expect: valid, runs: 100 }
  restarts:
    faults:
      - { crash: any, between: sends, every: 200ms..600ms, for: 5ms..60ms }
    expect: { violation: election safety, within: 500 runs }
    runs: 500
