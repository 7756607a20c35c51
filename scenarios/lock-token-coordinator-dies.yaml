description: the coordinator dies while a client holds the token, and its successor does not know the holder
protocol: lock-token
options: { longest-lease: 2s }
nodes: { server: 3, resource: 1 }
clients: 3
workload:
  lock: { operations: 12, within: 6s, lease: 2s, hold: 500ms..1500ms, write: resource }
network: lan
faults:
  - { name: dies-knowing, crash: coordinator, when: { fact: acquired, nth: 1..4 }, for: 2s..4s }
settle: 20s
runs: 100
cases:
  token-never-expires: { aliases: [as-in-the-article], mutant: token-never-expires, check: [mutual-exclusion], expect: { violation: mutual-exclusion, within: 50 runs } }
  token-never-expires-fenced:
    aliases: [as-in-the-article-fenced]
    # tokens carry epochs here, so the write of the older holder is rejected
    mutant: token-never-expires
    check: [no-lost-write, tokens-grow]
    expect: valid
  waits-for-a-lease: { check: [invariants], expect: valid }
