description: every accepted order is charged once and then shipped once, whichever step a fault strikes
app: ./shop.app.ts
workload: { jobs: { operations: 6, within: 3s, effects: [charged, shipped], field: order } }
supports: [persistence]
faults: [tolerated]
runs: 30
cases:
  correct: {}
  no-key: { env: { BUG: no-key }, expect: { violation: done-once, within: 30 runs } }
  new-key: { env: { BUG: new-key }, expect: { violation: done-once, within: 30 runs } }
  early-response: { env: { BUG: early-response }, expect: { violation: done-once, within: 30 runs } }
