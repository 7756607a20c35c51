description: there is one token, and every client gets it, under all faults except clocks that differ by more than the safety margin of a lease
protocol: lock-token
options: { longest-lease: 600ms }
nodes: { server: 3..5, resource: 1 }
clients: 4
workload:
  lock: { operations: 22, within: 24s, lease: 600ms, hold: 10ms..900ms, extend: true, write: resource }
network:
  latency: { heavy-tail: { min: 1ms, median: 4ms, max: 300ms } }
  loss: 1%
  duplicate: 15%
faults:
  - { name: nap, pause: holder, every: 3s..6s, for: 200ms..2s }
  - { name: asleep, pause: one client, every: 4s..8s, for: 200ms..2s }
  - { name: deaf, pause: coordinator, every: 4s..8s, for: 200ms..1500ms }
  - { name: server-down, crash: server, every: 2s..4s, for: 5ms..500ms }
  - { name: mid-vote, crash: server, between: effects, every: 2s..4s, for: 5ms..100ms }
  - { name: lonely-coordinator, partition: coordinator, every: 4s..8s, for: 300ms..2s }
  - { name: one-way, partition: coordinator, direction: out, every: 8s..16s, for: 300ms..1500ms }
  - { name: unheard, partition: coordinator, direction: in, every: 8s..16s, for: 300ms..1500ms }
  - { name: torn, partition: random-halves, clients: split, every: 6s..12s, for: 200ms..1s }
  - { name: late-answer, hold: coordinator, direction: out, every: 4s..8s, for: 100ms..800ms }
  - { name: late-write, hold: resource, direction: in, every: 5s..9s, for: 300ms..1500ms }
  - { name: late-client, hold: one client, direction: out, every: 4s..8s, for: 300ms..1500ms }
  - { name: resource-down, crash: resource, every: 2s..5s, for: 5ms..500ms }
  - { name: client-down, crash: one client, every: 5s..10s, for: 5ms..1s }
  - { clock-drift: all, every: 3s..6s, for: 1s..3s, by: -0.5%..0.5% }
longest-outage: 30s
settle: 12s
check: [invariants]
require: { answered: 70% }
runs: 200
