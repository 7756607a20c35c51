description: every job has the output of a sequential run, whichever workers and masters fail
protocol: mapreduce
nodes: { master: 2, worker: 4..6, storage: 1 }
clients: { count: 4, impatient: 5% }
workload:
  word-count: { operations: 30, within: 10s }
network:
  latency: { heavy-tail: { min: 1ms, median: 4ms, max: 400ms } }
  loss: 1%
  duplicate: 3%
faults:
  - { name: worker-down, crash: worker, every: 1s..3s, for: 5ms..1500ms }
  - { name: mid-send, crash: worker, between: sends, every: 1s..3s, for: 5ms..300ms }
  - { name: master-down, crash: master, every: 3s..6s, for: 50ms..1s }
  - { name: storage-down, crash: storage, every: 5s..10s, for: 5ms..300ms }
  - { name: straggler, pause: worker, every: 1s..3s, for: 200ms..1500ms }
  - { name: master-asleep, pause: master, every: 3s..6s, for: 200ms..1500ms }
  - { name: cut-off, partition: worker, every: 2s..4s, for: 200ms..1500ms }
  - { name: lonely-master, partition: master, every: 4s..8s, for: 300ms..1500ms }
  - { name: late, hold: worker, direction: out, every: 2s..4s, for: 200ms..1s }
  - { name: doubled, duplicate: all, every: 2s..4s, for: 300ms..1s, share: 10%..50% }
  - { clock-drift: any, every: 2s..4s, for: 1s..3s }
longest-outage: 30s
settle: 6s
check: [invariants]
reach:
  - worker failed
  - completed map task executed again
  - backup task started
  - one of two executions finished first
  - second master elected
  - job continued from a checkpoint
require: { answered: 70% }
runs: 200
