title: a power cut soon after a state transfer corrupts the joiner
system: galera
origin: discovered
tier: full
setAside: false
faulty: {}
general:
  app: ./galera.app.ts
  workload: { records: { operations: 60, within: 8s } }
  supports: [persistence]
  faults: [tolerated]
aimed:
  # When the cluster is ready, the third server has just received its files from another one.
  description: a Galera node starts again after a power cut
  app: ./galera.app.ts
  start: first
  workload: { records: { operations: 5, within: 1s } }
  faults: [{ power-cut: db3, at: 500ms, for: 100ms }]
  runs: 5
symptom: '^starts'
evidence: 'rsync\S* wrote'
story: ['loses power', 'wrote \d+ bytes to \S+\.ibd']
