description: a broadcast reaches every node after a one-way cut, unless each value is sent only once
program: ./broadcast.mjs
nodes: 5
workload: { broadcast: { operations: 20, within: 2s } }
faults: [{ partition: any, direction: out, at: 200ms, for: 1s }]
settle: 3s
runs: 3
cases:
  again-and-again: {}
  once: { env: { BUG: once }, expect: { violation: converges, within: 3 runs } }
