# cache coherence is violated: c1 served generation 0 of f1 from its cache, when generation 3 had been written.
format: 1
description: "content that was read before an invalidation and arrives after it must not be cached, and what is read after it is another copy"
protocol: chubby
mutant: caches-what-is-invalid
options: { heartbeat: 100ms, election-timeout: 300ms..600ms, pre-vote: false, check-quorum: true, sticky-leader: false, reads: index, drift-bound: 10, snapshot-every: 0, membership: joint, lease: 1.2s, grace: 4.5s, lock-delay: 800ms, sequencers: true, try: 200ms, back-off: 50ms..150ms, patience: 20s }
nodes: { server: [server3], resource: 0 }
clients: { names: [c1, c2], target: leader, role: server, try: 200ms, timeout: 20s, retry: true }
workload:
  files: { operations: 150, within: 10s, files: 1, mix: { read: 8, write: 2, use: 0 }, hold: 1ms..10ms }
network: { latency: { heavy-tail: { min: 1ms, median: 5ms, max: 400ms } }, loss: 0%, duplicate: 0% }
settle: 6s
check: [linearizable, invariants]
expect: { violation: cache coherence }
seed: 4000014
heal: 300ms
faults: []
plan:
  - { id: o1, client: c1, at: 264.904ms, f: read, file: f1 }
  - { id: o2, client: c2, at: 266ms, f: write, file: f1, value: 2 }
