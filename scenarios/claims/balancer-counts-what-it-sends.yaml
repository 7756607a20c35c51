description: one worker is slow, and the balancer chooses workers by the load that it has counted
claim:
  says: a balancer that counts the requests it sends can send the next one to the least busy worker
  source: folklore
  only-if: it also subtracts requests that are answered, time out, or are lost with their worker
  because: without subtraction the count shows who received the fewest requests, not who is least busy
protocol: load-balancer
options: { policy: least-connections }
nodes: { balancer: 1, worker: 4 }
clients: 6
workload:
  requests: { operations: 60, within: 5s, cost: 5ms..120ms }
network: lan
faults:
  - { pause: worker, every: 1s..2s, for: 200ms..1s }
settle: 6s
check: [invariants]
runs: 50
cases:
  gives-back: { expect: valid }
  never-counts-down: { aliases: [as-in-the-article], mutant: never-counts-down, expect: { violation: any, within: 50 runs } }
