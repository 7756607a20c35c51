description: an alert on refused requests pages only when clients suffer, and one on dead workers also when they do not
protocol: load-balancer
nodes: { balancer: 1, worker: 3 }
clients: 3
workload: { requests: { operations: 200, within: 80s } }
observe:
  scrape: { every: 1s }
  rules:
    groups:
      - name: load-balancer
        rules:
          # The usual first alert. It wakes somebody although the other workers do the work.
          - alert: WorkerDown
            expr: up{job="worker"} == 0
            for: 10s
          - alert: RequestsRefused
            expr: sum(rate(balancer_requests_total{outcome="refused"}[5s])) / sum(rate(balancer_requests_total[5s])) > 0.1
            for: 10s
faults:
  - { crash: worker, at: 5s..10s, for: 1s..20s }
  - { crash: [worker1, worker2, worker3], at: 35s..40s, for: 1s..30s }
runs: 10
cases:
  on-requests:
    alerts: { RequestsRefused: { when: errors above 10% for 10s, fires-within: 20s, clears-within: 10s } }
  on-workers:
    alerts: { WorkerDown: { when: errors above 10% for 10s, fires-within: 20s, clears-within: 10s } }
    expect: { violation: alerts, within: 10 runs }
