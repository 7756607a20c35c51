description: no read is older than the time to live, no update is lost and one reader loads a key, while every part crashes, pauses and loses touch
protocol: cache
options: { ttl: 400ms }
clients: 6
workload:
  key-value: { operations: 160, within: 8s, keys: 2, mix: { read: 6, write: 2, cas: 1 } }
network:
  latency: { heavy-tail: { min: 1ms, median: 6ms, max: 400ms } }
  loss: 2%
  duplicate: 3%
faults:
  - { name: web-down, crash: web, between: sends, every: 1s..2s, for: 5ms..500ms }
  - { name: cache-down, crash: cache, every: 1s..3s, for: 5ms..300ms }
  - { name: database-down, crash: database, between: persists, every: 2s..4s, for: 5ms..300ms }
  - { name: no-deletes, partition: database -> cache, every: 2s..4s, for: 500ms..2s }
  - { name: late-flush, hold: cache -> database, every: 3s..6s, for: 300ms..1s }
  - { name: lossy, loss: web -> cache, share: 10%..50%, every: 2s..4s, for: 500ms..1500ms }
  - { name: echo, duplicate: all, late: 50ms..500ms, share: 10%..40%, every: 2s..4s, for: 500ms..1s }
  - { name: slow-reader, pause: web, every: 1s..2s, for: 50ms..600ms }
  - { resubmit: any, every: 500ms..2s }
settle: 4s
check: [bounded-staleness, invariants]
limits: { staleness: 400ms }
require: { answered: 70% }
runs: 100
