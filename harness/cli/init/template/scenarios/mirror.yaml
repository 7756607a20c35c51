# yaml-language-server: $schema=../node_modules/seedquake/schema.json
description: what was acknowledged stays, under every fault that the protocol states it tolerates
protocol: ./mirror.ts
nodes: 3..5 # each run has one of these sizes
clients: 3
workload:
  register: { operations: 40, within: 5s, mix: { read: 3, write: 2 } }
network: { latency: 1ms..10ms, loss: 1% }
faults: [tolerated] # crashes, pauses, partitions, and lost, late and duplicated messages; a different selection in each run
settle: 3s
check: [linearizable, invariants]
require: { answered: 30% }
runs: 100
cases:
  right: { expect: valid }
  answers-early: { mutant: answers-early, expect: { violation: acknowledged is everywhere, within: 100 runs } }
  reads-anywhere: { mutant: reads-anywhere, expect: { violation: linearizable, within: 100 runs } }
