title: a replica with an old epoch is never elected
system: redis-replicas
origin: released
tier: full
setAside: false
faulty: { version: "7.2.5" }
general:
  extends: cluster.yaml
aimed:
  # redis2 raises its epoch while its replica cannot hear it, and then stays down.
  app: ./aimed.app.ts
  env: { AIM: epoch }
  clients: 1
  workload: { requests: { operations: 30, within: 1s } }
  faults:
    - { partition: "redis2 -> redis5", at: 0ms, for: 900ms }
    - { gone: redis2, how: down, at: 600ms }
  runs: 1
symptom: '^liveness'
evidence: 'Failover auth denied.*reqEpoch'
story: ['permanently']
