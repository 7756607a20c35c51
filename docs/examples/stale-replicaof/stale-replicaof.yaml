# An init container appends to a configuration file in an emptyDir, which survives the reboot of a node.
# Needs Helm, the package ioredis, and `docker pull redis:7`.
# 1. Delete store-0, the primary. Sentinel promotes another pod, and the new store-0 appends "replicaof" with that pod's name.
# 2. Cut the power of all nodes. The init containers run again, and no Sentinel responds, so they choose store-0 as the primary.
# 3. store-0 still has its old "replicaof", and the others follow store-0. No server becomes the primary again.
# In the case "fixed", the init container empties the file first.
description: a stale replicaof line in an emptyDir leaves Redis without a primary after a power cut
kubernetes: { chart: ./chart, install: docker pull redis:7 }
connect: redis+sentinel://store/main
workload: { set-full: { operations: 20, within: 5s } }
faults:
  - { recreate: store-0, at: 1s, for: 8s }
  - { power-cut: all, at: 22s, for: 1s }
runs: 1
cases:
  default:
    expect: { violation: liveness, within: 1 run }
  fixed:
    kubernetes: { chart: ./chart, install: docker pull redis:7, values: [fixed.yaml] }
