title: commits after a failed write of the journal are lost
system: fjall
origin: published
tier: full
setAside: false
faulty: { version: "3.1.8" }
corrected: { version: "3.1.13" }
general:
  extends: engine.yaml
  supports: [persistence, disk-errors]
aimed:
  extends: engine.yaml
  workload: { records: { operations: 40, within: 1s } }
  strategy: random
  faults: [{ full-disk: db, at: 100ms, for: 500ms }, { kill: db, at: 800ms, for: 10ms }]
  runs: 100
symptom: '^records-kept: lost'
story: ['\.jnl, because the disk is full']
