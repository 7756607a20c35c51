description: dead servers are suspected within a bound, and live ones are trusted again, whatever the network does
protocol: failure-detector
nodes: 4..5
clients: { count: 3, impatient: 5% }
workload:
  members: { operations: 80, within: 10s }
network:
  latency: { heavy-tail: { min: 1ms, median: 6ms, max: 400ms } }
  loss: 2%
  duplicate: 3%
faults:
  - { crash: any, every: 500ms..2s, for: 20ms..3s }
  - { name: mid-start, crash: any, between: effects, every: 1s..3s, for: 5ms..300ms }
  - { partition: any, every: 2s..4s, for: 300ms..2s }
  - { name: late, hold: any, direction: out, every: 2s..4s, for: 300ms..2s }
  - { name: doubled, duplicate: all, every: 2s..4s, for: 300ms..1s, share: 10%..50% }
  - { pause: any, every: 2s..4s, for: 200ms..2s }
  - { clock-drift: any, every: 2s..4s, for: 1s..3s }
longest-outage: 30s
settle: 6s
check: [invariants]
reach: [a live server was suspected, a restarted server was trusted again, an old heartbeat was ignored]
require: { answered: 70% }
runs: 200
cases:
  fixed: {}
  accrual: { options: { timeout: accrual } }
