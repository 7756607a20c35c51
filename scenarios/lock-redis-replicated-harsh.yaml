description: a fenced lock whose primary waits for its replica has one holder at a time under all faults that it claims to tolerate
protocol: lock-redis-replicated
options: { fencing: true, wait: 1, try: 400ms }
nodes: { redis: 2, sentinel: 1, resource: 1 }
clients: 4
workload:
  lock: { operations: 24, within: 24s, lease: 600ms, hold: 10ms..1200ms, extend: true, write: resource }
network:
  latency: { heavy-tail: { min: 1ms, median: 4ms, max: 300ms } }
  loss: 0.2%
  duplicate: 1%
faults:
  - { name: nap, pause: holder, every: 3s..6s, for: 200ms..2s }
  - { name: asleep, pause: one client, every: 4s..8s, for: 200ms..2s }
  - { name: redis-down, crash: redis, every: 3s..6s, for: 5ms..1500ms }
  - { name: mid-grant, crash: redis, between: effects, every: 2s..5s, for: 5ms..800ms }
  - { name: redis-asleep, pause: redis, every: 5s..10s, for: 200ms..1s }
  - { name: primary-cut-off, partition: "sentinel -> redis1", every: 8s..16s, for: 400ms..2s }
  - { name: cut-apart, partition: [[redis1, sentinel], [redis2]], every: 8s..16s, for: 300ms..1500ms }
  - { name: late-answer, hold: redis, direction: out, every: 4s..8s, for: 100ms..800ms }
  - { name: late-write, hold: resource, direction: in, every: 5s..9s, for: 300ms..1500ms }
  - { name: sentinel-down, crash: sentinel, every: 3s..6s, for: 5ms..500ms }
  - { name: resource-down, crash: resource, every: 3s..6s, for: 5ms..500ms }
  - { name: client-down, crash: one client, every: 10s..20s, for: 5ms..500ms }
  - { clock-drift: all, every: 3s..6s, for: 1s..3s, by: -0.5%..0.5% }
longest-outage: 30s
settle: 12s
check: [invariants]
require: { answered: 75% }
runs: 300
