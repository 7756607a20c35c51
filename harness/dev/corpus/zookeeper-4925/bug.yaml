title: a follower loses committed writes
system: zookeeper
origin: published
tier: full
setAside: true
faulty: { version: "3.9.3" }
corrected: { version: "3.9.4" }
general:
  extends: zookeeper.yaml
aimed:
  # What zk1 gets when it rejoins is missing from its cached log. zk2 stops at that moment, and later truncates its log to that of zk1.
  extends: zookeeper.yaml
  start: warm
  clients: 3
  workload: { records: { operations: 60, within: 6s } }
  faults:
    - { partition: zk1, clients: keep, at: 500ms, for: 1s }
    - { kill: zk2, when: { write: any, by: zk1, from: 1500ms }, for: 1200ms }
    - { kill: zk3, when: { write: any, by: zk1, from: 1500ms, delay: 1s }, for: 4s }
  strategy: random
  runs: 5
symptom: 'was acknowledged, but .* lacks it'
story: ['partition|cut off', 'Truncating log']
