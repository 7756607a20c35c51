description: a consumer dies while it processes records; if it has committed their offsets already, they are never processed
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
reach: [member expired]
runs: 100
cases:
  commits-before-processing:
    # at most once: the next consumer skips records that were never processed
    options: { commit: before-processing }
    expect: { violation: no record is skipped, within: 50 runs }
  commits-after-processing:
    # at least once: the next consumer processes them again
    expect: valid
