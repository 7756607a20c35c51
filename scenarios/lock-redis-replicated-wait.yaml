description: one of two replicas has copied the lock, but the sentinel promotes the other one
protocol: lock-redis-replicated
options: { wait: 1 }
nodes: { redis: 3, sentinel: 1, resource: 1 }
clients: 3
workload:
  lock: { operations: 12, within: 3s, lease: 5s, hold: 500ms..2s, write: resource }
network: lan
faults:
  - { name: behind, hold: redis1 -> redis3, at: 0s, for: 10s }
  - { name: dies-knowing, crash: redis1, when: { fact: acquired, nth: 1..4 }, for: 8s..12s }
  - { name: out-of-sight, partition: redis2 -> sentinel, when: { fact: acquired, nth: 1..4 }, for: 4s }
settle: 20s
runs: 100
cases:
  waits-for-one:
    check: [mutual-exclusion]
    expect: { violation: mutual-exclusion, within: 50 runs }
  waits-for-both:
    faults: { behind: { for: 500ms } }
    options: { wait: 2 }
    check: [invariants]
    expect: valid
  waits-for-one-fenced:
    options: { fencing: true }
    check: [no-lost-write, tokens-differ]
    expect: valid
