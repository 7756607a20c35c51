title: a leader commits entries of earlier terms
system: old-pysyncobj
origin: published
unreachable: by its source, a new leader sends its own entry in one batch with the older ones, up to 64 kB. Batches of 48 bytes make the runs too slow
tier: full
setAside: false
faulty: { version: "0.3.11" }
general:
  # Without `persistence`, because a restart loses the term, which is the bug `pysyncobj`.
  app: ./records.app.ts
  workload: { records: { operations: 100, within: 5s } }
  faults: [tolerated]
symptom: '^records-kept'
story: []
