title: a primary crashes if it imports a slot during a manual failover
system: redis-replicas
origin: discovered
notShown: it has only an aimed scenario, and no general one
tier: full
setAside: false
faulty: { version: "8.8.0" }
aimed:
  # The replica wins without knowing of the new slot. The old primary keeps that slot, and deletes the keys of the others while it is paused.
  description: Redis Cluster survives the import of a slot during a manual failover
  app: ./import.app.ts
  nodes: 4
  # The election ends before the others learn of the import. Both primaries then have the same epoch, and their random ids decide.
  network:
    links:
      redis1 -> redis2: 20ms
      redis1 -> redis3: 20ms
      redis1 -> redis4: 20ms
      redis2 -> redis4: 1ms
      redis3 -> redis4: 1ms
      redis4 -> redis2: 1ms
      redis4 -> redis3: 1ms
  clients: 1
  workload: { requests: { operations: 3, within: 100ms } }
  faults: []
  runs: 100
symptom: 'isPausedActions'
story: ['configEpoch updated after\s+importing', 'Failover election won', 'propagateNow']
