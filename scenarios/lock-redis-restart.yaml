description: a server that keeps the lock only in memory restarts during a lease and grants it to a second client
protocol: lock-redis
nodes: { redis: 1, resource: 1 }
clients: 3
workload:
  lock: { operations: 12, within: 12s, lease: 5s, hold: 500ms..2s, write: resource }
network: lan
faults:
  - { name: restart, crash: redis, when: { fact: acquired, nth: 1..5 }, for: 100ms }
settle: 20s
check: [mutual-exclusion, no-lost-write]
runs: 100
cases:
  in-memory: { mutant: lock-only-in-memory, expect: { violation: mutual-exclusion, within: 50 runs } }
  synced-every-second: { mutant: answers-before-it-syncs, expect: { violation: mutual-exclusion, within: 50 runs } }
  synced-always: { expect: valid }
