protocol: ./toy.js
clients: 1
workload: { register: { operations: 5, within: 1s, mix: { read: 1, write: 1 } } }
runs: 3
cases:
  early: { options: { bug: early } }
  rejection: { options: { bug: rejection } }
