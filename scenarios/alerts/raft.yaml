description: an alert on Raft's own metrics fires when a majority is down, and not for a minority
protocol: raft
nodes: 5
clients: 3
workload: { key-value: { operations: 200, within: 1m, keys: 20 } }
observe:
  scrape: { every: 1s }
  rules:
    groups:
      - name: raft
        rules:
          - alert: NoQuorum
            expr: 2 * sum(up == bool 1) <= count(up) or 2 * (sum(raft_has_leader) or vector(0)) <= count(up)
            for: 4s
          - alert: LeaderChangesOften
            expr: sum(increase(raft_elections_won_total[20s])) > 5
alerts:
  NoQuorum: { when: errors above 30% for 6s, fires-within: 10s, clears-within: 10s }
  others: silent
check: [invariants]
runs: 10
cases:
  majority: { faults: [{ crash: majority, at: 10s..20s, for: 1s..25s }] }
  minority: { faults: [{ crash: minority, at: 10s..20s, for: 1s..25s }] }
