description: consumers die while they process records
claim:
  says: a consumer group processes every record, even when consumers die
  source: folklore; Kafka documentation, "Message Delivery Semantics"
  only-if: consumers commit offsets after they have processed the records
  because: the next consumer begins at the committed offset, whatever its predecessor has done
protocol: kafka
options: { partitions: 1 }
nodes: { broker: 3, controller: 1 }
clients: 3
workload:
  topic: { operations: 60, within: 8s, work: 50ms..300ms, mix: { send: 1, poll: 1 } }
network: lan
faults:
  - { name: dies-at-work, crash: one client, every: 500ms..1500ms, for: 100ms..500ms }
settle: 6s
check: [no record is skipped]
runs: 100
cases:
  after-processing: { expect: valid }
  before-processing:
    options: { commit: before-processing }
    expect: { violation: no record is skipped, within: 100 runs }
