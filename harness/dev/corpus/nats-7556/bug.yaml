title: a flipped bit in a snapshot deletes a stream
system: nats
origin: published
tier: full
setAside: true
faulty: { version: "2.12.1" }
general:
  extends: nats.yaml
  supports: [persistence, damaged-files]
aimed:
  # A shutdown writes the snapshot, and an election adds to the log after it. nats1 then loses the snapshot, is elected, and sends its own to nats3.
  # The kill of nats1 is a separate fault, because with `restart: true` the story may show the kill in place of the damage.
  extends: nats.yaml
  supports: [persistence, damaged-files]
  workload: { records: { operations: 20, within: 110s } }
  faults:
    - { terminate: nats1, at: 8s, for: 100ms }
    - { kill: nats2, at: 10s, for: 10ms }
    - { kill: nats3, at: 10s, for: 85s }
    - { bit-rot: nats1, record: _meta_/snapshots/snap, how: flip, at: 25s }
    - { kill: nats1, at: 25001ms, for: 10ms }
    - { pause: nats2, at: 27s, for: 10s }
  strategy: random
  runs: 10
symptom: '^(?!deadlock)'
# The deadlock of nats-7458 can also violate liveness.
evidence: '^(?!.*has a deadlock).*/snapshots/snap\S+ '
story: ['snapshot']
