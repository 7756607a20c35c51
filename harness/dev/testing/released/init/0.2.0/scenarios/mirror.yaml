# yaml-language-server: $schema=../node_modules/seedquake/schema.json
description: what was acknowledged stays, while servers crash between any two steps and the network falls apart
protocol: ./mirror.ts
nodes: 3
clients: 3
workload:
  register: { operations: 40, within: 5s, mix: { read: 3, write: 2 } }
network: { latency: 1ms..10ms, loss: 1% }
faults:
  - { crash: any, between: effects, every: 1s..2s, back-after: 50ms..300ms }
  - { partition: halves, every: 1s..3s, for: 100ms..500ms }
settle: 3s
check: [linearizable, invariants]
require: { answered: 50% }
runs: 100
cases:
  right: { expect: valid }
  answers-early: { mutant: answers-early, expect: { violation: acknowledged is everywhere, within: 100 runs } }
  reads-anywhere: { mutant: reads-anywhere, expect: { violation: linearizable, within: 100 runs } }
