description: a replica that looks up its primary's address only once never finds the pod that replaces it
kubernetes: { chart: ./chart, release: store, install: docker pull redis:7 }
connect: redis://:${PASSWORD}@store
supports: [persistence]
faults: [tolerated]
runs: 3
cases:
  default:
    expect: { violation: liveness, within: 3 runs }
  fixed:
    kubernetes: { chart: ./chart, release: store, install: docker pull redis:7, values: [fixed.yaml] }
