# linearizable is violated: key x: process 1, "read x -> 103" in [2686.898 ms, 2693.188 ms], but no order of the 1 operation around it explains it (the state there can only be 117 or 1000001); the longest linearizable prefix ends before it.
format: 1
description: "a lease that allows for a tenth lasts too long on a leader's clock that runs slower by a third"
protocol: raft
options: { heartbeat: 50ms, election-timeout: 300ms..400ms, pre-vote: false, check-quorum: true, sticky-leader: false, reads: lease, drift-bound: 10, snapshot-every: 0, membership: joint }
nodes: [n1, n2, n3]
clients: { names: [c1, c3], target: any, try: 300ms, timeout: 1.5s, retry: true }
workload:
  key-value: { operations: 300, within: 6s, mix: { read: 3, write: 2, cas: 0 }, values: unique, keys: 1 }
network: { latency: 1ms..5ms, loss: 0%, duplicate: 0% }
settle: 4s
check: [linearizable, invariants]
expect: { violation: linearizable }
seed: 5000022
heal: 2.69s
faults:
  - { name: lonely-leader.3, hold: leader, clients: keep, when: { fact: committed, by: n1, nth: 6 }, for: 376ms }
  - { name: lonely-leader.6, hold: leader, direction: out, clients: keep, when: { fact: term, by: n2, nth: 1 }, for: 430ms }
  - { name: slow.1, clock-drift: leader, by: -37.3027%, at: 1.000388s, for: 785ms }
  - { name: lonely-leader.2, partition: leader, at: 1.6s, for: 700ms }
  - { name: slow.2, clock-drift: leader, by: -36.3173%, at: 2.001s, for: 751ms }
plan:
  - { id: o90, client: c3, at: 1.9s, f: write, key: x, value: 90 }
  - { id: o95, client: c1, at: 1.901569s, f: write, key: x, value: 95 }
  - { id: o103, client: c1, at: 2s, f: write, key: x, value: 103 }
  - { id: o107, client: c3, at: 2s, f: write, key: x, value: 107 }
  - { id: o117, client: c3, at: 2.362s, f: write, key: x, value: 117 }
  - { id: o119, client: c3, at: 2.4s, f: read, key: x }
