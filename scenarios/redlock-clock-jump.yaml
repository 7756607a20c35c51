description: the clocks of three of five servers jump past the end of a lease, so a second client gets the lock while the first still relies on it
protocol: redlock
nodes: { redis: 5, resource: 1 }
clients: 3
workload:
  lock: { operations: 20, within: 20s, lease: 5s, hold: 500ms..2s, write: resource }
network: lan
faults:
  - { name: jump, clock-jump: [redis1, redis2, redis3], when: { fact: acquired, nth: 1..5 }, by: 6s }
settle: 10s
check: [mutual-exclusion, no-lost-write]
runs: 100
cases:
  wall-clock: { mutant: expires-by-the-wall-clock, expect: { violation: mutual-exclusion, within: 50 runs } }
  wall-clock-fenced:
    mutant: expires-by-the-wall-clock
    options: { fencing: true }
    check: [no-lost-write, tokens-grow]
    expect: valid
  one-clock-suffices:
    # as in Kleppmann's example: the first client had reached only three of the servers
    mutant: expires-by-the-wall-clock
    faults:
      - { name: out-of-reach, partition: [[redis4, redis5], [c1]], at: 0s, for: 20s }
      - { name: jump, clock-jump: redis3, when: { fact: acquired, by: c1, nth: 1..3 }, by: 6s }
    expect: { violation: mutual-exclusion, within: 100 runs }
