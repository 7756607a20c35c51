description: right after an election the leader's high watermark lags, so a follower that has reached it may still miss committed records
protocol: kafka
options: { partitions: 1 }
nodes: { broker: 4, controller: 1 }
clients: 4
workload:
  topic: { operations: 80, within: 2s, mix: { send: 1 } }
network: lan
faults:
  - { name: behind, partition: broker3, when: { fact: committed, nth: 20, by: broker1 }, for: 500ms }
  - { name: dies-knowing, crash: broker1, after: { fact: committed, nth: 21, by: broker1 }, for: 3s }
  - { name: slow, hold: broker4 -> broker2, at: 0s, for: 5s }
settle: 6s
check: [invariants]
runs: 50
cases:
  right: { expect: valid }
  joins-by-high-watermark:
    mutant: joins-by-high-watermark
    expect: { violation: in-sync replicas have every committed record, within: 50 runs }
