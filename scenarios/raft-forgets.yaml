description: a server that loses synced data votes twice and elects leaders that lack committed entries
protocol: raft
nodes: 5
clients: 4
workload:
  key-value: { operations: 40, within: 5s, keys: 2, mix: { read: 4, write: 4, cas: 2 } }
network: lan
faults:
  - { name: falls, crash: minority, every: 100ms..400ms, for: 5ms..50ms }
  - { partition: leader, every: 600ms..1s, for: 200ms..800ms }
settle: 4s
check: [linearizable, invariants]
runs: 100
cases:
  remembers: { expect: valid }
  from-a-backup-votes-twice:
    faults:
      - { old-disk: minority, every: 100ms..250ms, for: 5ms..50ms, age: 10ms..500ms, beyond: true }
      - { partition: leader, every: 600ms..1s, for: 200ms..800ms }
    check: election safety
    expect: { violation: election safety, within: 100 runs }
  from-a-backup-loses-writes:
    faults:
      - { old-disk: minority, every: 100ms..250ms, for: 5ms..50ms, age: 10ms..500ms, beyond: true }
      - { partition: leader, every: 600ms..1s, for: 200ms..800ms }
    check: linearizable
    expect: { violation: linearizable, within: 100 runs }
  syncs-that-lie:
    faults:
      - { lost-sync: all, beyond: true }
      - { crash: minority, every: 100ms..400ms, for: 5ms..50ms }
      - { partition: leader, every: 600ms..1s, for: 200ms..800ms }
    check: linearizable
    expect: { violation: linearizable, within: 100 runs }
