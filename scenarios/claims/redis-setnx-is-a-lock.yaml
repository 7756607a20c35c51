description: a client pauses for longer than its lease and then releases the lock of the next holder
claim:
  says: SETNX with an expiry, released by deleting the key, lets one client at a time into the critical section
  source: folklore
  because: a failed attempt renews the expiry, and a release deletes the key whoever owns it
protocol: lock-redis
mutant: setnx-expire-del
nodes: { redis: 1, resource: 1 }
clients: 3
workload:
  lock: { operations: 20, within: 60s, lease: 5s, hold: 100ms..1s, write: resource }
network: lan
faults:
  - { name: nap, pause: holder, when: { fact: acquired, nth: 1..5 }, for: 3s..9s }
settle: 10s
check: [mutual-exclusion]
expect: { violation: mutual-exclusion, within: 50 runs }
runs: 50
