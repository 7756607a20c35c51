description: a hot key expires, and all its readers go to the database at once; with leases one goes, and the others wait for it
protocol: cache
options: { writes: around, ttl: 200ms }
clients: 8
workload:
  register: { operations: 100, within: 1s, mix: { read: 1 } }
network: { latency: 1ms..10ms }
check: [bounded load]
runs: 30
cases:
  everybody-loads: { options: { leases: false }, expect: { violation: bounded load, within: 5 runs } }
  leases: { expect: valid, reach: [reader waited for a lease] }
