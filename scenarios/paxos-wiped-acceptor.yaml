description: an acceptor that returns with an empty disk must not vote as if it had never promised or accepted anything
protocol: paxos
nodes: { proposer: 2, acceptor: 3, learner: 2 }
clients: 3
workload:
  propose: { operations: 30, within: 4s, decisions: 10, values: unique, spread: 400ms }
network: lan
faults:
  - { name: forgetful, crash: acceptor, every: 100ms..300ms, for: 5ms..50ms }
  - { name: late-acceptor, hold: acceptor, direction: in, every: 300ms..600ms, for: 100ms..400ms }
  - { name: dies-knowing, crash: president, every: 300ms..600ms, for: 50ms..200ms }
settle: 5s
check: [linearizable, invariants]
runs: 200
cases:
  comes-back-with-its-disk: { expect: valid }
  comes-back-empty:
    description: a value that one member of the majority has lost is no longer known to any majority, so the next proposer can choose its own
    faults: { forgetful: { disk: wipe, beyond: true } }
    check: [chosen binds]
    expect: { violation: chosen binds, within: 200 runs }
