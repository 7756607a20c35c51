description: transfers stay atomic while the coordinator crashes repeatedly and the participants restart one by one
protocol: two-phase-commit
nodes: { coordinator: 1, participant: 3 }
clients: 3
workload:
  bank: { accounts: 5, transfers: 25, reads: 10, within: 6s }
network:
  latency: { heavy-tail: { min: 1ms, median: 6ms, max: 300ms } }
  loss: 1%
faults:
  - { name: flapping, crash-loop: coordinator, every: 2s..4s, up: 1ms..80ms, back-off: 10ms..300ms }
  - { name: upgrade, rolling-restart: [participant1, participant2, participant3], at: 0s..2s, down: 20ms..200ms, pace: 50ms..300ms }
  - { name: together, crash: [participant1, participant2], spread: 0ms..30ms, every: 1s..3s, for: 10ms..300ms }
  - { name: pile-up, jam: coordinator -> participant, every: 1s..3s, for: 100ms..500ms, keeps: 1..3, drops: any }
  - { name: narrow, bandwidth: coordinator, every: 1s..3s, for: 300ms..1s, rate: 20/s..100/s, queue: 10 }
  - { name: echo, duplicate: all, share: 5%..20%, at: 0s..1s, for: 4s..5s, late: 100ms..2s }
  - { name: out-of-order, reorder: all, at: 0s..1s, for: 2s..4s }
  - { name: fell, crash-loop: one client, every: 2s..4s, times: 2..3, back-off: 20ms..200ms }
settle: 4s
check: [linearizable, invariants]
reach: [aborted at recovery]
require: { answered: 60% }
runs: 60
