description: an acceptor that finds its disk damaged must stop; one that continues without its data can cause a second decision
protocol: multi-paxos
nodes: 5
clients: 4
workload:
  key-value: { operations: 40, within: 5s, keys: 3, mix: { read: 4, write: 4, cas: 2 } }
network: lan
faults:
  - { crash: any, every: 300ms..1s, for: 5ms..300ms }
settle: 4s
check: [linearizable, invariants]
runs: 60
cases:
  damaged:
    faults:
      - { bit-rot: minority, every: 300ms..1s }
      - { torn-write: all }
      - { crash: any, between: persists, every: 300ms..1s, for: 5ms..300ms }
    require: { answered: 80% }
  from-a-backup:
    faults:
      - { old-disk: minority, every: 100ms..250ms, for: 5ms..50ms, age: 10ms..500ms, beyond: true }
      - { partition: leader, every: 600ms..1s, for: 200ms..800ms }
    check: linearizable
    expect: { violation: linearizable, within: 60 runs }
