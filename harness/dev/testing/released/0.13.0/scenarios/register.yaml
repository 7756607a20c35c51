protocol: ./register.js
clients: 1
workload: { register: { operations: 10, within: 1s, mix: { read: 1, write: 1 } } }
faults: [{ crash: any, at: 300ms..700ms, back-after: 10ms }]
runs: 4
