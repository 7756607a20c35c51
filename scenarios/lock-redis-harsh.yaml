description: a fenced lock has one holder at a time and loses no write under all faults that it claims to tolerate
protocol: lock-redis
options: { fencing: true, try: 700ms }
nodes: { redis: 1, resource: 1 }
clients: 4
workload:
  lock: { operations: 24, within: 24s, lease: 600ms, hold: 10ms..1s, extend: true, write: resource }
network:
  latency: { heavy-tail: { min: 1ms, median: 4ms, max: 400ms } }
  loss: 0.2%
faults:
  - { name: nap, pause: holder, every: 3s..6s, for: 200ms..2s }
  - { name: asleep, pause: one client, every: 3s..6s, for: 200ms..2s }
  - { name: late-answer, hold: redis, direction: out, every: 3s..6s, for: 200ms..900ms }
  - { name: late-write, hold: resource, direction: in, every: 4s..8s, for: 300ms..1500ms }
  - { name: redis-down, crash: redis, every: 3s..6s, for: 5ms..500ms }
  - { name: mid-grant, crash: redis, between: effects, every: 2s..4s, for: 5ms..100ms }
  - { name: resource-down, crash: resource, every: 2s..5s, for: 5ms..500ms }
  - { name: mid-write, crash: resource, between: persists, every: 8s..15s, for: 5ms..100ms }
  - { name: client-down, crash: one client, every: 10s..20s, for: 5ms..500ms }
  - { name: cut-off, partition: [[redis], [resource]], clients: split, every: 5s..10s, for: 200ms..1s }
  - { clock-drift: all, every: 3s..6s, for: 1s..3s, by: -0.5%..0.5% }
longest-outage: 30s
settle: 12s
check: [invariants]
require: { answered: 70% }
runs: 300
