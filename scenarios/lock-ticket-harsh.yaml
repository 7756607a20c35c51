description: tickets are served in order, one holder at a time, under all faults that a single server can tolerate
protocol: lock-ticket
nodes: { server: 1, resource: 1 }
clients: 4
workload:
  lock: { operations: 26, within: 24s, lease: 600ms, hold: 10ms..900ms, extend: true, write: resource }
network:
  latency: { heavy-tail: { min: 1ms, median: 4ms, max: 400ms } }
  loss: 1%
faults:
  - { name: nap, pause: holder, every: 3s..6s, for: 200ms..2s }
  - { name: asleep, pause: one client, every: 2s..4s, for: 200ms..2s }
  - { name: late-answer, hold: server, direction: out, every: 3s..6s, for: 200ms..900ms }
  - { name: late-ask, hold: server, direction: in, every: 3s..6s, for: 200ms..900ms }
  - { name: late-client, hold: one client, direction: out, every: 4s..8s, for: 300ms..1500ms }
  - { name: late-write, hold: resource, direction: in, every: 4s..8s, for: 300ms..1500ms }
  - { name: server-down, crash: server, every: 2s..4s, for: 5ms..500ms }
  - { name: mid-call, crash: server, between: effects, every: 1s..2s, for: 5ms..100ms }
  - { name: mid-line, crash: server, between: persists, every: 2s..4s, for: 5ms..100ms }
  - { name: resource-down, crash: resource, every: 2s..5s, for: 5ms..500ms }
  - { name: client-down, crash: one client, every: 4s..8s, for: 5ms..2s }
  - { name: cut-off, partition: [[server], [resource]], clients: split, every: 5s..10s, for: 200ms..1s }
  - { clock-drift: all, every: 3s..6s, for: 1s..3s, by: -0.5%..0.5% }
longest-outage: 30s
settle: 12s
check: [invariants]
require: { answered: 70% }
runs: 300
