description: a disk that fails, is slow, tears its last write or reports damage may stop a server but must not make it lose data
protocol: raft
nodes: 5
clients: 4
workload:
  key-value: { operations: 40, within: 5s, keys: 3, mix: { read: 4, write: 4, cas: 2 } }
network: lan
faults:
  - { crash: any, every: 500ms..1s, for: 5ms..300ms }
settle: 4s
check: [linearizable, invariants]
require: { answered: 70% }
runs: 60
cases:
  read-error:
    faults:
      - { crash: any, every: 300ms..1s, for: 5ms..300ms }
      - { read-error: minority, every: 500ms..1s, for: 100ms..800ms }
  full-disk:
    faults:
      - { full-disk: leader, every: 500ms..2s, for: 100ms..800ms }
      - { full-disk: any, every: 500ms..2s, for: 100ms..800ms }
  slow-sync:
    faults:
      - { slow-sync: any, every: 500ms..1s, for: 200ms..1s }
      - { slow-sync: leader, every: 500ms..1s, for: 200ms..1s, extra: 1ms..50ms }
      - { crash: any, every: 300ms..1s, for: 5ms..300ms }
  torn-write:
    faults:
      - { torn-write: all }
      - { crash: any, between: persists, every: 200ms..600ms, for: 5ms..100ms }
  bit-rot:
    description: a server with a damaged disk stops for good; fewer than half may do so
    faults:
      - { bit-rot: any, every: 300ms..1s }
      - { crash: any, every: 300ms..1s, for: 5ms..300ms }
  all-at-once:
    faults:
      - { read-error: any, every: 1s..2s, for: 100ms..800ms }
      - { full-disk: any, every: 1s..2s, for: 100ms..800ms }
      - { slow-sync: any, every: 500ms..1s, for: 200ms..1s, extra: 1ms..50ms }
      - { torn-write: all }
      - { bit-rot: any, at: 1s..3s }
      - { crash: any, between: persists, every: 300ms..1s, for: 5ms..300ms }
