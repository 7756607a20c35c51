title: the term is not stored (issue 202)
system: pysyncobj
origin: published
tier: full
setAside: false
faulty: { version: "0.3.15" }
corrected: { version: "0.3.17" }
general:
  extends: pysyncobj.yaml
aimed:
  # After a restart, py1 and py2 begin at term 1 again. py3 has missed their writes, but wins with the higher term of its last entry.
  extends: pysyncobj.yaml
  workload: { records: { operations: 60, within: 7s } }
  faults:
    - { pause: leader, at: 100ms, for: 800ms }
    - { pause: leader, at: 1200ms, for: 800ms }
    - { kill: [py1, py2], at: 2500ms, for: 10ms }
    - { kill: py3, at: 2500ms, for: 2s }
    - { kill: py1, at: 4500ms, for: 10ms }
    - { kill: py2, at: 4500ms, for: 3s }
  strategy: random
  runs: 10
symptom: 'was acknowledged, but .* lacks it'
story: ['restarts']
