description: servers that replace their logs by snapshots after every few entries stay safe under all faults that Raft claims to tolerate
protocol: raft
options: { snapshot-every: 3, heartbeat: 50ms, election-timeout: 150ms..300ms }
nodes: 3
clients: { count: 4, try: 200ms, impatient: 5% }
workload:
  key-value: { operations: 100, within: 10s, keys: 2, mix: { read: 2, write: 4, cas: 4 } }
network:
  latency: { heavy-tail: { min: 1ms, median: 10ms, max: 600ms } }
  loss: 1%
  duplicate: 10%
faults:
  - { crash: any, every: 1s..3s, for: 5ms..500ms }
  - { name: mid-write, crash: any, between: persists, every: 300ms..1s, for: 5ms..200ms }
  - { name: mid-send, crash: leader, between: sends, every: 1s..3s, for: 20ms..300ms }
  - { name: left-behind, partition: any, every: 2s..4s, for: 300ms..1s }
  - { name: deaf, partition: any, direction: in, every: 3s..6s, for: 300ms..800ms }
  - { name: late-in, hold: any, direction: in, clients: keep, every: 2s..5s, for: 200ms..800ms }
  - { name: late-out, hold: any, direction: out, clients: keep, every: 2s..5s, for: 200ms..800ms }
  - { pause: any, every: 3s..6s, for: 200ms..600ms }
  - { clock-drift: any, every: 2s..4s, for: 1s..3s }
  - { resubmit: any, every: 200ms..1s }
longest-outage: 30s
settle: 4s
check: [linearizable, invariants]
reach: [snapshot taken, snapshot installed, snapshot installed below the end of the log]
require: { answered: 70% }
runs: 300
