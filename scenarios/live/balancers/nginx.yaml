description: behind nginx, reads go on when a back end dies, and a POST is done twice if it may be tried again
app: ./nginx.app.ts
workload: { counter: { operations: 20, within: 2s } }
faults: [{ kill: counted, when: { fact: counted }, for: 1s }]
settle: 20s
runs: 1
cases:
  reads-go-on:
    workload: { counter: { operations: 30, within: 3s } }
    faults: [{ kill: backend1, at: 500ms, for: 2s }]
  posts-once: {}
  posts-twice: { env: { RETRY: posts }, runs: 3, expect: { violation: linearizable, within: 3 runs } }
