description: devices that are edited offline agree in the end, and keep every saved edit
app: ./sync.app.ts
workload: { edits: { operations: 30, within: 8s } }
supports: [persistence]
faults: [tolerated]
settle: 30s
runs: 100
cases:
  correct: { runs: 30 }
  never-resends:
    env: { BUG: never-resends }
    expect: { violation: keeps-edits, within: 100 runs }
  applies-twice:
    env: { BUG: applies-twice }
    expect: { violation: keeps-edits, within: 100 runs }
  old-close-unsubscribes:
    env: { BUG: old-close-unsubscribes }
    expect: { violation: keeps-edits, within: 100 runs }
  confirms-before-saving:
    env: { BUG: confirms-before-saving }
    expect: { violation: keeps-edits, within: 100 runs }
  saves-later:
    env: { BUG: saves-later }
    expect: { violation: keeps-edits, within: 100 runs }
  saves-later-as-promised:
    env: { BUG: saves-later }
    workload: { edits: { saved: after 1s } }
    runs: 30
