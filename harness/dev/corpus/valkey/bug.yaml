title: a primary crashes if an import fails while its writes are paused
system: valkey
origin: discovered
tier: full
setAside: true
faulty: { version: "9.1.0" }
general:
  app: ./cluster.app.ts
  workload: { register: { operations: 60, within: 3s, mix: { read: 1, write: 1 } } }
  supports: [persistence]
  faults: [tolerated]
  check: [invariants]
aimed:
  # A server is killed during its export, when the target of that export has paused its writes for an export of its own.
  description: Valkey Cluster survives a kill while slots migrate
  app: ./cluster.app.ts
  workload: { register: { operations: 20, within: 1s, mix: { read: 1, write: 1 } } }
  faults: [{ kill: any, when: { fact: paused, nth: 1..3 }, for: 100ms }]
  check: [invariants]
  runs: 40
symptom: 'server\.c:3604|SIG(ABRT|SEGV)'
evidence: 'server\.c:3604'
story: ['loses power|is killed']
