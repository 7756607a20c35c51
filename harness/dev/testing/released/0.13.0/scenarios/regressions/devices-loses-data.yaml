# keeps-edits was violated: lost: device1 added amberFox at 1s, but device1 lacks it 10s after the faults had ended. It counted as saved at 1s (saved: on-reply), because device1 had responded.
format: 11
description: devices
app: "../devices.app.js"
nodes: { device: [device1], server: [server] }
clients: { names: [c1], target: any, try: 2s, timeout: 2s, retry: false }
workload:
  edits: { operations: 6, within: 2s, mix: { add: 2, remove: 1, custom: 0 }, saved: on-reply, tabs-apart: 100ms }
network: { latency: 3ms, loss: 0%, duplicate: 0% }
settle: 10s
check: [keeps-edits, invariants]
expect: valid
seed: 2
start-offsets: { device1: 3ms, server: 2ms }
heal: 3s
faults:
  - { name: partition-1, hold: device1 -> server, at: 1s, for: 1.126s }
plan:
  - { id: o1, client: c1, at: 1s, f: add, replica: device1, item: amberFox }
