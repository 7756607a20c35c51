description: crashed members are declared dead within a bound, and live ones are back in the end, whatever the network does
protocol: swim
nodes: 4..6
clients: { count: 3, impatient: 5% }
workload:
  members: { operations: 80, within: 10s }
network:
  latency: { heavy-tail: { min: 1ms, median: 6ms, max: 400ms } }
  loss: 2%
  duplicate: 3%
faults:
  - { crash: any, every: 500ms..2s, for: 20ms..3s }
  - { partition: any, every: 2s..4s, for: 300ms..3s }
  - { name: one-way, hold: any, direction: out, every: 2s..4s, for: 300ms..2s }
  - { name: doubled, duplicate: all, every: 2s..4s, for: 300ms..1s, share: 10%..50% }
  - { pause: any, every: 2s..4s, for: 200ms..2s }
  - { clock-drift: any, every: 2s..4s, for: 1s..3s }
longest-outage: 30s
settle: 8s
check: [invariants]
reach: [a live member refuted its suspicion, a member answered through another one, a member returned from the dead]
require: { answered: 70% }
runs: 200
