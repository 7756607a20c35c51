description: every edit that the page calls saved reaches the server, although its service worker is killed
app: ./react.app.js
workload: { edits: { operations: 20, within: 8s } }
faults: [tolerated]
runs: 100
cases:
  correct: { runs: 30 }
  deletes-first:
    env: { BUG: deletes-first }
    expect: { violation: keeps-edits, within: 100 runs }
