app: ./server.app.js
clients: 3
settle: 500ms
workload: { stock: { operations: 18, within: 300ms } }
cases:
  stock: {}
  stock-wrong: { env: { WRONG: "yes" } }
  unique-names: { workload: { unique-names: { operations: 12, within: 300ms } } }
  unique-names-wrong: { workload: { unique-names: { operations: 12, within: 300ms } }, env: { WRONG: "yes" } }
  resources: { workload: { resources: { operations: 12, within: 300ms } } }
  resources-wrong: { workload: { resources: { operations: 12, within: 300ms } }, env: { WRONG: "yes" } }
  jobs: { workload: { jobs: { operations: 12, within: 300ms } } }
  jobs-wrong: { workload: { jobs: { operations: 12, within: 300ms } }, env: { WRONG: "yes" } }
