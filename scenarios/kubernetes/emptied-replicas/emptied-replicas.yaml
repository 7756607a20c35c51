description: a primary with a volume but no append-only file restarts empty after a kill, and its replica then discards its own copy
kubernetes: { chart: ./chart, install: docker pull redis:7 }
connect: redis://store
faults:
  - { kill: store-0, at: 3s, for: 100ms }
runs: 1
cases:
  default:
    expect: { violation: converges, within: 1 run }
  fixed:
    kubernetes: { chart: ./chart, install: docker pull redis:7, values: [fixed.yaml] }
