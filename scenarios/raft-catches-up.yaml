description: every server applies what was committed before the faults ended
protocol: raft
workload:
  key-value: { operations: 40, within: 5s }
faults: [tolerated]
invariants:
  - { after: committed, eventually: applied, per: index, by: all }
runs: 40
cases:
  tolerated: {}
  lost-responses:
    description: the leader hears no acknowledgement for a while, and then everyone catches up
    faults:
      - { loss: all, message: AppendEntriesResponse, share: 100%, at: 1s, for: 1s }
    runs: 10
  wiped-follower:
    description: a known limit; the leader keeps the match index of a follower that has lost its disk, and never sends it the log again
    nodes: 3
    options: { snapshot-every: 0, pre-vote: true }
    faults:
      - { crash: n3, disk: wipe, at: 2s, for: 100ms, beyond: true }
    expect: { violation: after committed eventually applied per index by all, within: 30 runs }
