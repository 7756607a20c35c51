# records-kept is violated: lost: c4 added 1000004 and was acknowledged, but c4's "read -> [3,65,243,280,1000003,1000002]" lacks it.
format: 12
edition: 15
violated: records-kept
description: race-at-munmap-general
app: "./store.app.ts"
env: { STORE: checkpoints, BUG: race-at-munmap }
nodes: [db]
clients: { names: [c2, c3, c4], target: any, try: 200ms, timeout: 200ms, retry: false }
workload:
  records: { operations: 60, within: 1s }
network: { latency: 1ms..5ms, loss: 0%, duplicate: 0% }
start: warm
settle: 20s
check: [records-kept, invariants]
expect: valid
seed: 1001
ending: quiet-first
watch: short
heal: 443.644ms
faults:
  - { name: tolerated-thread-delay.1, delay-thread: db, lines: [checkpoints after accept, checkpoints after fcntl, checkpoints before getrandom, checkpoints after rt_sigaction, checkpoints before rt_sigprocmask, checkpoints after rt_sigprocmask, checkpoints after mmap, checkpoints before mprotect, checkpoints before pthread_mutex_lock, checkpoints after clone3, checkpoints before set_robust_list, checkpoints after clone, checkpoints before accept, checkpoints after set_robust_list, checkpoints after newfstatat, checkpoints before write, checkpoints before fdatasync, checkpoints before sendto, checkpoints after sendto], extra: 4ms, at: 0s, for: 1s }
plan:
  - { id: o3, client: c2, at: 1ms, f: append, value: 3 }
  - { id: o16, client: c4, at: 12ms, f: read }
  - { id: o65, client: c3, at: 51ms, f: append, value: 65 }
  - { id: o54, client: c2, at: 57.95ms, f: read }
  - { id: o243, client: c2, at: 225.306ms, f: append, value: 243 }
  - { id: o258, client: c4, at: 228ms, f: read }
  - { id: o277, client: c4, at: 244ms, f: read }
  - { id: o280, client: c3, at: 248ms, f: append, value: 280 }
