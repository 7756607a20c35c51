description: a service runs close to its capacity, and one instance pauses for a moment
claim:
  says: clients are better off without instances whose health checks fail
  source: folklore; Envoy (panic threshold), Eureka (self-preservation)
  only-if: they disregard the checks when most instances fail them
  because: the load of an instance that is taken out makes the next one slow, until every instance fails its checks although it is alive
protocol: service-registry
nodes: { registry: 1, instance: 4 }
clients: 16
workload:
  requests: { operations: 450, within: 6s, cost: 40ms..60ms }
network: lan
faults:
  - { name: hiccup, pause: instance, at: 2s..3s, for: 500ms..1s }
settle: 5s
check: [invariants]
runs: 30
cases:
  disregards-them: { options: { checks: queue }, expect: valid }
  obeys-them: { options: { checks: queue, panic-below: 0 }, expect: { violation: no outage by health checks, within: 30 runs } }
