description: every server of a chain has every committed write, yet reading from any of them is linearizable only if it asks the tail about dirty keys
protocol: chain-replication
options: { reads: craq }
clients: 5
workload:
  register: { operations: 80, within: 2s }
network: { latency: 1ms..30ms }
check: [linearizable]
runs: 50
cases:
  # the tail has answered the writer, and its acknowledgement is still on the way up the chain
  own-copy: { mutant: skips-the-version-query, expect: { violation: linearizable, within: 20 runs } }
  craq: { expect: valid, reach: [dirty read asked the tail] }
