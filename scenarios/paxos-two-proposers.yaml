description: two clients propose values for the same decision, without any fault, and must get the same answer
aliases: [paxos-articles]
protocol: paxos
nodes: { proposer: 2, acceptor: 3, learner: 1 }
clients: 2
workload:
  propose: { operations: 2, within: 1s, decisions: 1, values: unique, spread: 1s }
settle: 3s
check: [linearizable, invariants]
runs: 50
cases:
  right: { expect: valid }
  no-proposal-numbers:
    aliases: [article-1]
    description: without proposal numbers and promises, a second proposer overwrites the value of a majority
    mutant: no-proposal-numbers
    check: [linearizable]
    expect: { violation: linearizable, within: 50 runs }
  one-acceptance-decides:
    aliases: [article-2]
    description: a single acceptance counts as a decision, so each proposer decides its own value
    mutant: one-acceptance-decides
    check: [linearizable]
    expect: { violation: linearizable, within: 50 runs }
  never-decides:
    aliases: [article-3]
    description: proposals are looked up with the wrong key and never found, so nothing is ever decided
    mutant: never-decides
    check: [linearizable]
    expect: { violation: liveness, within: 1 runs }
