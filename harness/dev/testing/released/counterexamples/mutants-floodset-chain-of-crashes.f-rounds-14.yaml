# equal sets is violated: At the end of the last round for d1 n4 knows 1, and n3 knew 1, 2.
format: 1
description: "a server crashes when it has told its value to one other, and that one when it has told it to a third; two rounds are over then, and a third is needed"
protocol: floodset
mutant: f-rounds
options: { f: 2, round: 20ms }
nodes: [n1, n2, n3, n4]
clients: { names: [c1, c3], target: any, try: 300ms, timeout: 2s, retry: true }
workload:
  propose: { operations: 3, within: 100ms, decisions: 1, values: unique, spread: 2ms }
network: { latency: 1.5ms, loss: 0%, duplicate: 0% }
settle: 2s
check: [linearizable, invariants]
expect: { violation: equal sets }
seed: 14
heal: 59.532ms
faults:
  - { name: first-link, crash: n1, before: { send: flood, by: n1, nth: 2 }, for: 1ms }
  - { name: second-link, crash: n2, before: { send: flood, by: n2, nth: 6 }, for: 1ms }
plan:
  - { id: o1, client: c1, at: 16.531ms, f: propose, key: d1, value: 1 }
  - { id: o3, client: c3, at: 17.764ms, f: propose, key: d1, value: 2 }
