# no-lost-write is violated: resource accepted the write of 1 under the lock of f1 in generation 1, after that of 2 in generation 2: the newer write is lost.
format: 1
description: "what a lost holder has sent is still under way when the next one writes; the lock-delay helps if it is longer than that takes, a sequencer however long it takes"
protocol: chubby
options: { heartbeat: 100ms, election-timeout: 300ms..600ms, pre-vote: false, check-quorum: true, sticky-leader: false, reads: index, drift-bound: 10, snapshot-every: 0, membership: joint, lease: 1.2s, grace: 4.5s, lock-delay: 800ms, sequencers: false, try: 200ms, back-off: 50ms..150ms, patience: 20s }
nodes: { server: [server1], resource: [resource] }
clients: { names: [c1, c2], target: leader, role: server, try: 200ms, timeout: 20s, retry: true }
workload:
  files: { operations: 12, within: 15s, files: 1, mix: { read: 0, write: 0, use: 1 }, hold: 20ms..100ms, write: resource }
network: { latency: 3ms, loss: 0%, duplicate: 0% }
settle: 15s
check: [no-lost-write]
expect: { violation: no-lost-write }
seed: 4000013
heal: 3.338001s
faults:
  - { name: stuck, hold: holder, direction: out, clients: keep, when: { fact: acquired, nth: 1 }, for: 2.626s }
plan:
  - { id: o2, client: c2, at: 700ms, f: use, file: f1, hold: 0, write: resource, value: 1 }
  - { id: o3, client: c1, at: 2s, f: use, file: f1, hold: 0, write: resource, value: 2 }
