description: the register tolerates failing disks, but not a replica that loses its data
protocol: abd-register
nodes: 5
clients: { count: 6, timeout: 600ms }
workload:
  register: { operations: 80, within: 5s, mix: { read: 1, write: 1 } }
network: lan
faults:
  - { name: falls, crash: any, every: 50ms..200ms, for: 5ms..50ms }
  - { hold: any, clients: keep, every: 100ms..300ms, for: 50ms..300ms }
settle: 4s
check: linearizable
runs: 60
cases:
  fails:
    faults:
      - { name: falls, crash: any, between: persists, every: 100ms..300ms, for: 5ms..50ms }
      - { read-error: any, every: 2s..3s, for: 100ms..500ms }
      - { full-disk: any, every: 2s..3s, for: 100ms..500ms }
      - { slow-sync: any, every: 500ms..1s, for: 100ms..500ms }
    require: { answered: 70% }
  remembers: { expect: valid }
  from-a-backup:
    faults:
      - { name: falls, old-disk: any, every: 50ms..200ms, for: 5ms..50ms, age: 100ms..1s, beyond: true }
      - { hold: any, clients: keep, every: 100ms..300ms, for: 50ms..300ms }
    expect: { violation: linearizable, within: 60 runs }
  syncs-that-lie:
    faults:
      - { lost-sync: all, beyond: true }
      - { name: falls, crash: any, every: 50ms..200ms, for: 5ms..50ms }
      - { hold: any, clients: keep, every: 100ms..300ms, for: 50ms..300ms }
    expect: { violation: linearizable, within: 60 runs }
