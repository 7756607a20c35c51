description: the primary dies before its replica has copied a lock, so the new primary grants it to another client
protocol: lock-redis-replicated
nodes: { redis: 2, sentinel: 1, resource: 1 }
clients: 3
workload:
  lock: { operations: 12, within: 3s, lease: 5s, hold: 100ms..2s, write: resource }
network: lan
faults:
  - name: dies-knowing
    crash: redis1
    before: { send: replicate, nth: 1..4 }
    for: 1s..2s
settle: 20s
reach: [fail-over]
runs: 100
cases:
  asynchronous:
    # c1 holds the lock, and the new primary does not know it
    check: [mutual-exclusion]
    expect: { violation: mutual-exclusion, within: 50 runs }
  asynchronous-at-the-resource:
    # and c1 writes last
    check: [no-lost-write]
    expect: { violation: no-lost-write, within: 100 runs }
  fenced:
    # two clients still hold the lock, but the write of the older one is rejected
    options: { fencing: true }
    check: [no-lost-write, tokens-differ]
    reach: [stale write refused]
    expect: valid
  fenced-by-a-bare-count:
    # the new primary has lost the token counter with the lock
    options: { fencing: true }
    mutant: tokens-without-epochs
    check: [no-lost-write, tokens-differ]
    expect: { violation: tokens-differ, within: 50 runs }
  waits-for-its-replica:
    # no client holds a lock that the replica does not know
    options: { wait: 1 }
    check: [invariants]
    expect: valid
