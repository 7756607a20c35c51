description: tabs that are reloaded, closed and offline keep every saved edit, and each profile has one leader
app: ./tabs.app.js
workload: { edits: { operations: 30, within: 8s } }
faults: [tolerated]
invariants: [{ name: one-leader, one-at-a-time: isLeader, per: profile, at-least-one: end }, { never: uncaught-error }]
settle: 20s
runs: 100
cases:
  correct: { runs: 30 }
  saves-cursor-first:
    env: { BUG: saves-cursor-first }
    expect: { violation: keeps-edits, within: 100 runs }
  asks-once:
    env: { BUG: asks-once }
    expect: { violation: any, within: 100 runs }
