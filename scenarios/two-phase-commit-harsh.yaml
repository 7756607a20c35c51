description: transfers between two or three participants stay atomic under all faults that two-phase commit claims to tolerate
protocol: two-phase-commit
nodes: { coordinator: 1, participant: 2..3 }
clients: { count: 4, impatient: 5% }
workload:
  bank: { accounts: 6, transfers: 40, reads: 20, within: 10s }
network:
  latency: { heavy-tail: { min: 1ms, median: 6ms, max: 400ms } }
  loss: 1%
  duplicate: 3%
faults:
  - { name: forgetful, crash: participant, every: 2s..4s, for: 5ms..1s }
  - { name: blink, crash: participant, every: 150ms..500ms, for: 5ms..40ms }
  - { name: mid-vote, crash: participant, between: persists, every: 400ms..1200ms, for: 5ms..100ms }
  - { crash: coordinator, every: 2s..5s, for: 5ms..600ms }
  - { name: mid-decision, crash: coordinator, between: sends, every: 500ms..1500ms, for: 5ms..200ms }
  - { partition: participant, every: 2s..4s, for: 100ms..800ms }
  - { name: lonely-coordinator, partition: coordinator, every: 4s..8s, for: 100ms..500ms }
  - { name: late, hold: participant, clients: keep, every: 1s..2s, for: 100ms..800ms }
  - { name: late-decision, hold: coordinator, direction: out, every: 1s..3s, for: 100ms..700ms }
  - { name: late-question, hold: coordinator -> participant1, every: 300ms..900ms, for: 50ms..140ms }
  - { pause: any, every: 2s..4s, for: 100ms..600ms }
  - { name: late-vote, hold: participant2 -> coordinator, every: 300ms..900ms, for: 50ms..140ms }
  - { clock-drift: any, every: 2s..4s, for: 1s..3s }
  - { resubmit: any, every: 200ms..800ms }
longest-outage: 30s
settle: 4s
check: [linearizable, invariants]
require: { answered: 80% }
limits: { messages: 40 }
runs: 300
