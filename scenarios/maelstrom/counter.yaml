description: a counter survives messages that arrive twice, unless they are additions
program: ./counter.mjs
workload: { pn-counter: { operations: 20, within: 1s } }
faults: [{ duplicate: all, share: 30%, at: 0ms }]
settle: 2s
runs: 3
cases:
  sums: {}
  deltas: { env: { BUG: deltas }, expect: { violation: converges, within: 3 runs } }
