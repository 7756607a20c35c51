# chosen binds is violated: on d5 proposal 1.proposer1 for 1 was chosen, and the higher-numbered 2.proposer1 was issued for 1000003.
format: 1
description: "what one of a majority has forgotten is known to no majority, so the next proposer is free to take its own value"
protocol: paxos
options: { presence: 40ms, absence: 150ms, patience: 100ms, back-off: 10ms..40ms }
nodes: { proposer: [proposer1], acceptor: [acceptor1], learner: [learner1] }
clients: { names: [c3], target: leader, role: proposer, try: 300ms, timeout: 2s, retry: true }
workload:
  propose: { operations: 30, within: 4s, decisions: 10, values: unique, spread: 400ms }
network: { latency: 3ms, loss: 0%, duplicate: 0% }
settle: 5s
check: [linearizable, invariants]
expect: { violation: chosen binds }
seed: 2
heal: 1s
faults:
  - { name: forgetful.37, crash: acceptor1, disk: wipe, beyond: true, at: 100ms, for: 1ms }
  - { name: dies-knowing.13, crash: president, at: 100ms, for: 1ms }
plan:
  - { id: o23, client: c3, at: 10ms, f: propose, key: d5, value: 1 }
