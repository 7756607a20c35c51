description: a replica whose wall clock is ahead must not end a lock early when it takes over
protocol: lock-redis-replicated
mutant: copies-the-moment
options: { wait: 1 }
nodes: { redis: 2, sentinel: 1, resource: 1 }
clients: 3
workload:
  lock: { operations: 20, within: 10s, lease: 2s, hold: 500ms..1500ms, write: resource }
network: lan
faults:
  - { clock-offset: redis2, by: 1s..5s }
  - { crash: redis1, when: { fact: acquired, nth: 1..5 }, for: 400ms..600ms }
settle: 8s
check: [invariants]
expect: { violation: mutual-exclusion, within: 100 runs }
runs: 100
