description: brokers crash while producers send records
claim:
  says: Kafka keeps every record that it has acknowledged, whichever broker crashes
  source: folklore; Kafka documentation, "Replication"
  only-if: the producer asks for acks=all, and only in-sync replicas may become leaders
  because: with acks=1 the leader answers before any other replica has the record, and an unclean leader may never have had it
protocol: kafka
options: { partitions: 1 }
nodes: { broker: 3, controller: 1 }
clients: 3
workload:
  topic: { operations: 80, within: 6s, mix: { send: 1 } }
network: lan
faults:
  - { name: leader-dies, crash: leader, every: 1s..2s, for: 200ms..1s }
  - { name: follower-dies, crash: broker, every: 1s..3s, for: 200ms..1s }
settle: 6s
check: [acknowledged records are kept]
runs: 100
cases:
  acks-all: { expect: valid }
  acks-1: { options: { acks: "1" }, expect: { violation: acknowledged records are kept, within: 100 runs } }
  unclean-leader-election:
    options: { unclean-leader-election: true }
    expect: { violation: acknowledged records are kept, within: 100 runs }
