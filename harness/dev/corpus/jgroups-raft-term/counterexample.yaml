# liveness is violated: c1 (asking: append 60000001), c2 (asking: append 59000002), c3 (asking: append 61000003) were not answered within 20s after everything had healed at 33.6s, except with errors; the last error was: error java.util.concurrent.ExecutionException: java.lang.IllegalStateException: I'm not the leader (local_addr=raft1, leader=null)
format: 12
edition: 15
violated: liveness
description: jgroups-raft recovers from a pause of its leader and a partition
app: "./records.app.ts"
env: { SUSPECT_MS: "12000" }
nodes: [raft1, raft2, raft3]
clients: { names: [c1, c2, c3], target: any, try: 1.2s, timeout: 1.2s, retry: false }
workload:
  records: { operations: 30, within: 31s }
network: { latency: 1ms..5ms, loss: 0%, duplicate: 0% }
start: warm
settle: 20s
check: [records-kept, invariants]
expect: valid
seed: 1
ending: requests-first
watch: short
heal: 33.6s
faults:
  - { name: pause-1, pause: likely-leader, at: 3.6s, for: 30s }
  - { name: partition-1, partition: [[raft1], [raft2], [raft3]], at: 18.6s, for: 14s }
plan:
  - { id: o1, client: c1, at: 4.419364s, f: read }
  - { id: o2, client: c2, at: 5.26455s, f: append, value: 2 }
  - { id: o3, client: c2, at: 5.444997s, f: append, value: 3 }
  - { id: o4, client: c1, at: 6.223459s, f: append, value: 4 }
  - { id: o5, client: c3, at: 6.744287s, f: read }
  - { id: o6, client: c3, at: 8.522606s, f: append, value: 6 }
  - { id: o7, client: c3, at: 8.614376s, f: append, value: 7 }
  - { id: o8, client: c3, at: 10.164458s, f: read }
  - { id: o9, client: c1, at: 12.847461s, f: read }
  - { id: o10, client: c3, at: 13.508821s, f: append, value: 10 }
  - { id: o11, client: c1, at: 14.764253s, f: append, value: 11 }
  - { id: o12, client: c3, at: 15.324716s, f: append, value: 12 }
  - { id: o13, client: c3, at: 15.462007s, f: append, value: 13 }
  - { id: o14, client: c1, at: 18.180258s, f: read }
  - { id: o15, client: c3, at: 18.298919s, f: read }
  - { id: o16, client: c3, at: 19.715606s, f: read }
  - { id: o17, client: c1, at: 19.877442s, f: read }
  - { id: o18, client: c2, at: 20.213376s, f: read }
  - { id: o19, client: c3, at: 23.119136s, f: read }
  - { id: o20, client: c2, at: 23.140012s, f: read }
  - { id: o21, client: c1, at: 23.569969s, f: append, value: 21 }
  - { id: o22, client: c3, at: 23.896994s, f: append, value: 22 }
  - { id: o23, client: c3, at: 26.344847s, f: append, value: 23 }
  - { id: o24, client: c3, at: 27.042503s, f: read }
  - { id: o25, client: c2, at: 28.31769s, f: append, value: 25 }
  - { id: o26, client: c1, at: 29.470988s, f: read }
  - { id: o27, client: c3, at: 30.194089s, f: read }
  - { id: o28, client: c2, at: 31.245657s, f: read }
  - { id: o29, client: c2, at: 32.089816s, f: append, value: 29 }
  - { id: o30, client: c2, at: 33.133776s, f: read }
