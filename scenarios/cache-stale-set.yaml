description: a reader loads a value, a writer changes it and deletes the key, and the reader fills the cache with what was just invalidated; a lease refuses that
protocol: cache
options: { writes: around, ttl: 5s }
clients: 8
workload:
  register: { operations: 80, within: 3s, mix: { read: 4, write: 1 } }
network: lan
faults:
  - { name: slow-reader, pause: web1, before: { receive: Selected, nth: 1..3 }, for: 100ms..250ms }
check: [bounded-staleness]
# the database repeats a delete within 100 ms
limits: { staleness: 120ms }
runs: 50
cases:
  plain-set: { options: { leases: false }, expect: { violation: bounded-staleness, within: 50 runs } }
  leases: { expect: valid, reach: [set refused] }
