description: the lease of a dead holder runs out while the leader tries in vain to hand over
protocol: lock-consensus
nodes: { server: 3, resource: 0 }
clients: 2
workload:
  lock: { operations: 4, within: 2s, lease: 500ms, hold: 200ms }
faults:
  - { crash: server3, at: 1ms, for: 3s }
  - { crash: holder, when: { fact: acquired }, for: 100ms }
  - { operate: leader, order: transfer-leadership, when: { fact: acquired } }
settle: 6s
check: [invariants]
cases:
  right: { runs: 50 }
  expires-once: { mutant: failed-expiry-not-repeated, expect: { violation: liveness, within: 100 runs } }
