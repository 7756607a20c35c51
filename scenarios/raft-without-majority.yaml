description: the leader is cut off once with a client that keeps writing, and returns later
aliases: [raft-articles]
protocol: raft
nodes: 3
clients: 2
workload:
  key-value: { operations: 12, within: 4s, keys: 1, mix: { read: 2, write: 2, cas: 0 } }
network: lan
faults:
  - { name: lonely-leader, partition: leader, with: one client, at: 1s..2s, for: 1s..2s }
settle: 3s
check: [linearizable, invariants]
reach: [second leader elected]
runs: 100
cases:
  right: { expect: valid }
  commits-without-copies:
    aliases: [article-1]
    description: a leader answers before another server has a copy, so its client loses acknowledged writes
    mutant: commits-without-copies
    expect: { violation: any, within: 100 runs }
  leads-without-votes:
    aliases: [article-2]
    description: a server becomes leader without votes and commits with a single copy, so there are two leaders and two logs
    mutant: leads-without-votes
    expect: { violation: any, within: 100 runs }
