description: a register on five servers in three zones stays linearizable when whole zones fail and servers restart one by one
protocol: abd-register
nodes: 5
clients: { count: 4, timeout: 600ms }
zones: { east: [n1, n2, c1], west: [n3, n4, c2], south: [n5] }
workload:
  register: { operations: 60, within: 5s, mix: { read: 1, write: 1 } }
network:
  latency: { heavy-tail: { min: 1ms, median: 8ms, max: 300ms } }
  duplicate: 1%
faults:
  - { name: power-cut, crash: zone, every: 1s..3s, for: 50ms..400ms }
  - { name: one-after-the-other, crash: minority, spread: 5ms..100ms, every: 1s..2s, for: 20ms..300ms }
  - { name: islands, partition: zones, every: 2s..4s, for: 100ms..400ms }
  - { name: far, slow-link: south, every: 1s..3s, for: 200ms..1s, extra: 20ms..200ms }
  - { name: flapping, crash-loop: any, every: 1s..3s, up: 1ms..40ms, back-off: 5ms..200ms }
  - { name: upgrade, rolling-restart: all, at: 0s..2s, down: 10ms..100ms, pace: 20ms..200ms }
  - { reorder: all, clients: keep, at: 1s..2s, for: 1s..2s, within: 5ms..60ms }
settle: 4s
check: [linearizable, invariants]
require: { answered: 70% }
runs: 60
