description: the leader acknowledges a record and dies before a follower has fetched it; acks=1 loses the record, acks=all does not
protocol: kafka
options: { partitions: 1 }
nodes: { broker: 3, controller: 1 }
clients: 3
workload:
  topic: { operations: 30, within: 3s }
network: lan
faults:
  - { name: dies-knowing, crash: leader, after: { send: ProduceResponse, nth: 1..12 }, for: 1s..2s }
settle: 6s
check: [acknowledged records are kept]
reach: [second leader elected]
runs: 100
cases:
  acks-1:
    # the next leader never had the record, and the old one removes it when it comes back
    options: { acks: "1" }
    expect: { violation: acknowledged records are kept, within: 50 runs }
  acks-all:
    # the record was acknowledged when all in-sync replicas had it, and the next leader is one of them
    expect: valid
