# contract is violated: valkey2 died of SIGABRT in propagateNow: ==> server.c:3604 '!isPausedActions(PAUSE_ACTION_REPLICA) || server.client_pause_in_transaction || server.server_del_keys_in_slot' is not true (src/server.c:3604)
format: 12
edition: 15
violated: contract
description: Valkey Cluster survives a kill while slots migrate
app: "./cluster.app.ts"
nodes: [valkey1, valkey2, valkey3]
clients: { names: [c1, c2, c3], target: any, try: 500ms, timeout: 500ms, retry: false }
workload:
  register: { operations: 20, within: 1s, mix: { read: 1, write: 1, cas: 0 }, values: unique }
network: { latency: 1ms..5ms, loss: 0%, duplicate: 0% }
start: warm
settle: 20s
check: [invariants]
expect: valid
seed: 3
ending: requests-first
watch: short
heal: 2.4s
faults:
  - { name: kill-1, kill: valkey1, between: handlers, when: { fact: paused, nth: 1 }, for: 100ms }
  - { name: order.1, bias: [valkey2 -> valkey1, valkey3 -> valkey1, c1 -> valkey1, c2 -> valkey1, c3 -> valkey1], toward: late, at: 1.4s, for: 485.955ms }
  - { name: order.2, bias: [c2 -> valkey1, c2 -> valkey2, c2 -> valkey3], toward: late, at: 1.885955s, for: 330.966ms }
  - { name: order.3, bias: valkey3 -> c1, toward: late, at: 2.216921s, for: 120.296ms }
  - { name: order.4, bias: [valkey3 -> valkey1, valkey3 -> valkey2, valkey3 -> c1, valkey3 -> c2, valkey3 -> c3], toward: late, at: 2.337217s, for: 62.783ms }
plan:
  - { id: o1, client: c3, at: 1.494139s, f: write, value: 1 }
  - { id: o2, client: c2, at: 1.547694s, f: write, value: 2 }
  - { id: o3, client: c1, at: 1.565889s, f: read }
  - { id: o4, client: c3, at: 1.571325s, f: write, value: 4 }
  - { id: o5, client: c1, at: 1.624377s, f: write, value: 5 }
  - { id: o6, client: c3, at: 1.717226s, f: write, value: 6 }
  - { id: o7, client: c2, at: 1.751286s, f: write, value: 7 }
  - { id: o8, client: c1, at: 1.798946s, f: read }
  - { id: o9, client: c3, at: 1.798976s, f: write, value: 9 }
  - { id: o10, client: c3, at: 1.826877s, f: write, value: 10 }
  - { id: o11, client: c3, at: 1.925389s, f: write, value: 11 }
  - { id: o12, client: c1, at: 1.961244s, f: write, value: 12 }
  - { id: o13, client: c3, at: 1.978464s, f: write, value: 13 }
  - { id: o14, client: c1, at: 2.020321s, f: write, value: 14 }
  - { id: m1, client: c1, at: 2.020321s, f: migrate, maintenance: true }
  - { id: o15, client: c2, at: 2.035853s, f: write, value: 15 }
  - { id: o16, client: c2, at: 2.072771s, f: write, value: 16 }
  - { id: o17, client: c1, at: 2.117928s, f: read }
  - { id: o18, client: c2, at: 2.124451s, f: write, value: 18 }
  - { id: o19, client: c2, at: 2.184691s, f: write, value: 19 }
  - { id: o20, client: c3, at: 2.228657s, f: write, value: 20 }
