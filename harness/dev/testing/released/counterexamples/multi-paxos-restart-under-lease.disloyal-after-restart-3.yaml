# linearizable is violated: key x: process 0, "read x -> 119" in [1389.000 ms, 1390.200 ms], but nothing ran beside it, and what came before does not explain it (the state there can only be 228); the longest linearizable prefix ends before it.
format: 1
description: "the restarted server has forgotten whom it was loyal to, and makes up a majority with the one that hears no leader"
protocol: multi-paxos
mutant: disloyal-after-restart
options: { heartbeat: 50ms, election-timeout: 600ms..620ms, checkpoint: 100, reads: lease, drift: 10 }
nodes: [n1, n2, n3]
clients: { names: [c1, c2], target: leader, try: 20ms, timeout: 80ms, retry: true }
workload:
  key-value: { operations: 500, within: 3s, mix: { read: 5, write: 1, cas: 0 }, values: unique, keys: 1 }
network: { latency: 600us, loss: 0%, duplicate: 0% }
settle: 4s
check: [linearizable, invariants]
expect: { violation: linearizable }
seed: 13000042
heal: 1.390201s
faults:
  - { name: lonely-leader.6, hold: leader, direction: out, clients: keep, when: { send: catch-up, by: n2, nth: 3 }, for: 251ms }
  - { name: restarts.23, crash: n2, before: { receive: caught-up, by: n2, nth: 1 }, for: 1ms }
  - { name: one-hears-no-leader, hold: [n1 -> n3, n3 -> n1], at: 800ms, for: 626ms }
  - { name: restarts.4, crash: n2, at: 800ms, for: 1ms }
  - { name: restarts.5, crash: n2, at: 1s, for: 64ms }
  - { name: restarts.6, crash: n2, at: 1.2s, for: 1ms }
plan:
  - { id: o119, client: c1, at: 730ms, f: write, key: x, value: 119 }
  - { id: o228, client: c2, at: 1.36s, f: write, key: x, value: 228 }
  - { id: o232, client: c1, at: 1.389s, f: read, key: x }
