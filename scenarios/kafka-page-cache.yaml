description: Kafka acknowledges records that are only in the page cache; replication covers one broker that loses power, but not all of them at once
protocol: kafka
options: { partitions: 1, min-insync-replicas: 2, log-flush-interval: 1s }
nodes: { broker: 3, controller: 1 }
clients: 3
workload:
  topic: { operations: 30, within: 3s }
network: lan
faults:
  - { name: power-cut, crash: [broker1, broker2, broker3], at: 1s..2s, for: 200ms..500ms }
settle: 6s
check: [acknowledged records are kept]
runs: 50
cases:
  all-brokers: { expect: { violation: acknowledged records are kept, within: 20 runs } }
  one-broker: { faults: { power-cut: { crash: leader } }, expect: valid, reach: [second leader elected] }
  all-brokers-syncing: { options: { log-flush-interval: 0ms }, expect: valid }
