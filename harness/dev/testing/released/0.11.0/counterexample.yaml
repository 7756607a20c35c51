# async is violated: a handler left a promise behind, which was rejected with Error: the backup has failed (toy.js:12)
format: 3
description: toy.rejection
protocol: "./toy.js"
options: { bug: rejection }
nodes: [n1]
clients: { names: [c1], target: any, try: 100ms, timeout: 500ms, retry: false }
workload:
  register: { operations: 5, within: 1s, mix: { read: 1, write: 1, cas: 0 }, values: unique }
network: { latency: 1ms..5ms, loss: 0%, duplicate: 0% }
settle: 3s
check: [linearizable]
expect: valid
seed: 1
heal: 1s
faults: []
plan:
  - { id: o1, client: c1, at: 143.863ms, f: write, value: 1 }
  - { id: o2, client: c1, at: 243.341ms, f: write, value: 2 }
  - { id: o3, client: c1, at: 379.082ms, f: read }
  - { id: o4, client: c1, at: 844.92ms, f: write, value: 4 }
  - { id: o5, client: c1, at: 899.639ms, f: read }
