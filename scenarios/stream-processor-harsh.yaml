description: the output equals that of a sequential run while every part of the job crashes, pauses and loses touch
protocol: stream-processor
nodes: { broker: 1, jobmanager: 1, taskmanager: 3 }
clients: 4
workload:
  events: { operations: 120, within: 8s }
network:
  latency: { heavy-tail: { min: 1ms, median: 6ms, max: 300ms } }
  loss: 3%
  duplicate: 3%
faults:
  - { crash: taskmanager, every: 1s..2s, for: 5ms..1s }
  - { name: mid-send, crash: taskmanager, between: sends, every: 2s..4s, for: 5ms..300ms }
  - { name: manager-down, crash: jobmanager, every: 2s..5s, for: 5ms..300ms }
  - { name: broker-down, crash: broker, between: persists, every: 2s..5s, for: 5ms..300ms }
  - { name: zombie, partition: taskmanager -> jobmanager, every: 3s..6s, for: 500ms..1500ms }
  - { name: late, hold: taskmanager, direction: out, every: 2s..4s, for: 200ms..1500ms }
  - { name: asleep, pause: taskmanager, every: 3s..6s, for: 200ms..1s }
  - { resubmit: any, every: 500ms..2s }
  - { clock-drift: any, every: 2s..4s, for: 1s..3s }
settle: 4s
check: [sequential-output, invariants]
require: { answered: 70% }
runs: 100
