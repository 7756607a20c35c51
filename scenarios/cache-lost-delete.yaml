description: a web server's delete is lost after its commit; the old value is served until it expires, unless the database sends deletes too
protocol: cache
options: { writes: around, ttl: 5s }
clients: 4
workload:
  register: { operations: 60, within: 3s, mix: { read: 5, write: 1 } }
network: lan
faults:
  - { name: lossy, loss: web -> cache, share: 20% }
check: [bounded-staleness]
# the database repeats a delete within 100 ms
limits: { staleness: 120ms }
runs: 30
cases:
  web-alone: { mutant: leaves-deletes-to-the-web, expect: { violation: bounded-staleness, within: 30 runs } }
  from-the-log: { expect: valid }
