description: four or five servers never decide two values, and they still decide after a minority has died for good
protocol: ben-or
nodes: 4..5                           # the paper assumes that fewer than half stop; restarted servers keep their data
clients: { count: 5, impatient: 5% }
workload:
  propose: { operations: 60, decisions: 12, within: 8s, spread: 30ms }
network:
  latency: { heavy-tail: { min: 1ms, median: 6ms, max: 400ms } }
  loss: 2%
  duplicate: 5%
faults:
  - { name: stopped, crash: minority, at: 0s..6s, for: 1s..8s }
  - { crash: any, every: 1s..3s, for: 5ms..500ms }
  - { name: mid-word, crash: any, between: persists, every: 100ms..400ms, for: 5ms..100ms }
  - { name: mid-send, crash: any, between: sends, every: 200ms..600ms, for: 5ms..200ms }
  - { partition: random-halves, every: 2s..4s, for: 100ms..800ms }
  - { name: deaf, partition: any, direction: in, every: 2s..4s, for: 100ms..800ms }
  - { name: mute, partition: any, direction: out, every: 2s..4s, for: 100ms..800ms }
  - { hold: any, clients: keep, every: 300ms..1s, for: 50ms..500ms }
  - { pause: any, every: 1s..3s, for: 50ms..500ms }
  - { loss: all, clients: keep, at: 0s..4s, for: 1s..4s, share: 10%..30% }
  - { clock-drift: any, every: 2s..4s, for: 1s..3s }
  - { resubmit: any, every: 200ms..800ms }
longest-outage: 30s
settle: 4s
check: [linearizable, invariants]
reach:
  - coin flipped
  - adopted what another had proposed
  - decided in a later round
  - was told the decision
  - one behind was helped
  - took its input from another server
  - came back in the middle of a round
require: { answered: 80% }
runs: 200
