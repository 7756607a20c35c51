# cache coherence is violated: c1 served generation 1 of f1 from its cache, when generation 2 had been written.
format: 1
description: what clients acknowledged to the master before must not count for the new one
protocol: chubby
mutant: takes-old-epochs
options: { heartbeat: 100ms, election-timeout: 300ms..600ms, pre-vote: false, check-quorum: true, sticky-leader: false, reads: index, drift-bound: 10, snapshot-every: 0, membership: joint, lease: 1.2s, grace: 4.5s, lock-delay: 800ms, sequencers: true, try: 200ms, back-off: 50ms..150ms, patience: 20s }
nodes: { server: [server3], resource: 0 }
clients: { names: [c1, c2], target: leader, role: server, try: 200ms, timeout: 20s, retry: true }
workload:
  files: { operations: 200, within: 12s, files: 1, mix: { read: 9, write: 1, use: 0 }, hold: 1ms..10ms }
network: { latency: 3ms, loss: 0%, duplicate: 0% }
settle: 6s
check: [linearizable, invariants]
expect: { violation: cache coherence }
seed: 6000020
heal: 1.38394s
faults:
  - { name: master-down.1, crash: master, at: 841.714ms, for: 1ms }
plan:
  - { id: o16, client: c1, at: 557ms, f: read, file: f1 }
  - { id: o17, client: c2, at: 560ms, f: write, file: f1, value: 17 }
  - { id: o24, client: c1, at: 600ms, f: read, file: f1 }
  - { id: o37, client: c2, at: 1.16s, f: write, file: f1, value: 37 }
  - { id: o41, client: c1, at: 1.383939s, f: read, file: f1 }
