description: five or six servers agree while two of them crash at any point, as long as the network keeps its time limits
protocol: floodset
options: { f: 2, round: 16ms }        # two delays of 5ms, and the clock drift of two rounds
nodes: 5..6
clients: { count: 5, impatient: 5% }
workload:
  propose: { operations: 200, decisions: 40, within: 8s, values: unique, spread: 5ms }
network: { latency: 1ms..5ms, duplicate: 10% }
faults:                               # the book assumes that at most f servers crash (n1 and n2 here, repeatedly) and that no message is lost or late
  - { name: mid-flood, crash: n1, between: sends, every: 50ms..300ms, for: 2ms..60ms }
  - { name: mid-relay, crash: n2, between: sends, every: 50ms..300ms, for: 2ms..60ms }
  - { name: mid-record, crash: n2, between: persists, every: 500ms..1500ms, for: 5ms..100ms }
  - { crash: n1, every: 500ms..1500ms, for: 5ms..500ms }
  - { name: slow-client, pause: one client, every: 1s..2s, for: 100ms..500ms }
  - { clock-drift: any, every: 1s..2s, for: 500ms..2s, by: -5%..5% }
  - { resubmit: any, every: 200ms..800ms }
settle: 3s
check: [linearizable, invariants]
reach:
  - several inputs met
  - a value came after the first round
  - an input came too late
  - took no part as it had come back
  - was told what it had missed
require: { answered: 80% }
runs: 200
