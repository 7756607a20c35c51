description: while a cache crashes now and then, reads lag only by the way of a delete; with write-behind they do not lag at all
protocol: cache
clients: 4
workload:
  key-value: { operations: 100, within: 4s }
network: lan
faults:
  - { crash: cache, every: 1s..2s, for: 50ms..300ms }
require: { answered: 95% }
runs: 50
cases:
  look-aside: { options: { writes: around }, check: [bounded-staleness, invariants], limits: { staleness: 20ms } }
  write-behind: { options: { writes: behind }, check: [linearizable, invariants], reach: [dirty rows flushed] }
