description: Redlock with fencing has one holder at a time under all faults except clock jumps and servers that lose their data
protocol: redlock
options: { fencing: true, try: 250ms, back-off: 20ms..600ms }
nodes: { redis: 5..6, resource: 1 }
clients: 4
workload:
  lock: { operations: 40, within: 24s, lease: 600ms, hold: 10ms..700ms, extend: true, write: resource }
network:
  latency: { heavy-tail: { min: 1ms, median: 4ms, max: 300ms } }
  loss: 0.5%
faults:
  - { name: nap, pause: holder, every: 3s..6s, for: 200ms..2s }
  - { name: asleep, pause: one client, every: 3s..6s, for: 200ms..2s }
  - { name: redis-down, crash: redis, every: 500ms..1500ms, for: 5ms..500ms }
  - { name: mid-grant, crash: redis, between: effects, every: 500ms..1500ms, for: 5ms..100ms }
  - { name: late-answer, hold: redis, direction: out, every: 1s..2s, for: 100ms..800ms }
  - { name: late-ask, hold: redis, direction: in, every: 1s..2s, for: 100ms..800ms }
  - { name: late-write, hold: resource, direction: in, every: 5s..9s, for: 300ms..1500ms }
  - { name: resource-down, crash: resource, every: 3s..6s, for: 5ms..500ms }
  - { name: client-down, crash: one client, every: 10s..20s, for: 5ms..500ms }
  - { name: torn, partition: random-halves, clients: split, every: 5s..10s, for: 200ms..1s }
  - { clock-drift: all, every: 3s..6s, for: 1s..3s, by: -0.5%..0.5% }
longest-outage: 30s
settle: 12s
check: [invariants]
out-of-reach:
  silent after a restart: restart-delay is off, and is never drawn, as a safe value depends on the leases; redlock-restart turns it on
require: { answered: 70% }
runs: 200
