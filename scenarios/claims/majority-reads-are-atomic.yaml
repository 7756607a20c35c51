description: clients write to a majority of five replicas and read from a majority
claim:
  says: reading from a majority and writing to a majority makes reads atomic
  source: folklore (R + W > N); corrected by Attiya, Bar-Noy, Dolev 1995
  only-if: a reader writes the value back to a majority before it returns
  because: after a read that saw an unfinished write on one replica, the next read may miss it
protocol: abd-register
nodes: 5
clients: { count: 6, timeout: 600ms }
workload:
  register: { operations: 60, within: 4s, mix: { read: 2, write: 1 } }
network:
  latency: { heavy-tail: { min: 1ms, median: 8ms, max: 400ms } }
  loss: 1%
faults:
  - { hold: any, clients: keep, every: 300ms..1s, for: 50ms..300ms }
  - { crash: any, between: sends, every: 200ms..600ms, for: 20ms..300ms }
  - { loss: all, clients: keep, at: 0s..1s, share: 10%..40% }
settle: 4s
check: [linearizable, invariants]
runs: 100
cases:
  writes-back: { expect: valid }
  only-reads: { mutant: no-write-back, expect: { violation: linearizable, within: 100 runs } }
