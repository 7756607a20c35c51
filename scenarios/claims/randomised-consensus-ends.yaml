description: a slow link and two dead servers delay the decision but cannot make it wrong, because servers wait for a majority instead of a clock
claim:
  says: randomised consensus terminates with probability 1 in an asynchronous network
  source: Ben-Or 1983
  because: servers wait for a majority instead of a clock, and equal coin flips in some round end every split vote
protocol: ben-or
nodes: 5
clients: 3
workload:
  propose: { operations: 20, decisions: 10, within: 3s, spread: 3ms }
network: lan
faults:
  - { name: late, slow-link: n1, direction: out, clients: keep, at: 0s, extra: 100ms..200ms }
  - { name: stopped, crash: [n4, n5], at: 0s, for: 60s }
settle: 3s
check: [linearizable, invariants]
reach: [coin flipped]
require: { answered: 80% }
runs: 60
