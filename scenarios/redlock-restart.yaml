description: a server restarts without its data after it granted the lock, and then helps a second client to a majority
protocol: redlock
nodes: { redis: 5, resource: 1 }
clients: 3
workload:
  lock: { operations: 20, within: 20s, lease: 5s, hold: 500ms..2s, write: resource }
network: lan
faults:
  - { name: out-of-reach, partition: [[redis4, redis5], [c1]], at: 0s, for: 20s }
  - { name: restart, crash: redis3, when: { fact: acquired, by: c1, nth: 1..3 }, for: 100ms }
settle: 20s
check: [mutual-exclusion, no-lost-write]
runs: 100
cases:
  in-memory: { mutant: restarts-empty, expect: { violation: mutual-exclusion, within: 50 runs } }
  in-memory-fenced:
    # the tokens are on disk, the locks are not
    mutant: restarts-empty
    options: { fencing: true }
    check: [no-lost-write, tokens-grow]
    expect: valid
  restarts-late:
    # the documented remedy: a restarted server stays silent for longer than any lease
    options: { restart-delay: 6s }
    reach: [silent after a restart]
    expect: valid
  synced-always: { expect: valid }
