# records-kept is violated: lost: c1 added 24 and was acknowledged, but c2's "read -> [4,3,5,17,15,18,16,46,48]" lacks it.
format: 12
edition: 15
violated: records-kept
description: PySyncObj keeps every acknowledged record
app: "./pysyncobj.app.ts"
nodes: [py1, py2, py3]
clients: { names: [c1, c2, c3], target: any, try: 600ms, timeout: 600ms, retry: false }
workload:
  records: { operations: 60, within: 7s }
network: { latency: 1ms..5ms, loss: 0%, duplicate: 0% }
start: warm
settle: 20s
check: [records-kept, invariants]
expect: valid
seed: 1
ending: requests-first
watch: long
heal: 7.92s
faults:
  - { name: pause-1, pause: leader, at: 520ms, for: 800ms }
  - { name: pause-2, pause: leader, at: 1.62s, for: 800ms }
  - { name: kill-1, kill: [py1, py2], between: any, at: 2.92s, for: 10ms }
  - { name: kill-2, kill: py3, between: any, at: 2.92s, for: 2s }
  - { name: kill-3, kill: py1, between: handlers, at: 4.92s, for: 10ms }
  - { name: kill-4, kill: py2, between: handlers, at: 4.92s, for: 3s }
plan:
  - { id: o1, client: c3, at: 526.911ms, f: read }
  - { id: o2, client: c1, at: 624.665ms, f: read }
  - { id: o3, client: c2, at: 1.091182s, f: append, value: 3 }
  - { id: o4, client: c3, at: 1.281971s, f: append, value: 4 }
  - { id: o5, client: c3, at: 1.328391s, f: append, value: 5 }
  - { id: o6, client: c1, at: 1.345257s, f: read }
  - { id: o7, client: c1, at: 1.584248s, f: append, value: 7 }
  - { id: o8, client: c1, at: 1.66699s, f: read }
  - { id: o9, client: c3, at: 1.776261s, f: read }
  - { id: o10, client: c3, at: 1.86203s, f: read }
  - { id: o11, client: c3, at: 1.893198s, f: read }
  - { id: o12, client: c2, at: 1.959807s, f: read }
  - { id: o13, client: c3, at: 1.984272s, f: read }
  - { id: o14, client: c2, at: 2.021913s, f: read }
  - { id: o15, client: c1, at: 2.035227s, f: append, value: 15 }
  - { id: o16, client: c1, at: 2.043349s, f: append, value: 16 }
  - { id: o17, client: c2, at: 2.084183s, f: append, value: 17 }
  - { id: o18, client: c2, at: 2.108715s, f: append, value: 18 }
  - { id: o19, client: c3, at: 2.286057s, f: append, value: 19 }
  - { id: o20, client: c3, at: 2.318242s, f: append, value: 20 }
  - { id: o21, client: c2, at: 2.608399s, f: read }
  - { id: o22, client: c3, at: 2.788487s, f: read }
  - { id: o23, client: c3, at: 2.899401s, f: read }
  - { id: o24, client: c1, at: 2.952109s, f: append, value: 24 }
  - { id: o25, client: c2, at: 3.033151s, f: read }
  - { id: o26, client: c2, at: 3.037931s, f: append, value: 26 }
  - { id: o27, client: c2, at: 3.065259s, f: read }
  - { id: o28, client: c2, at: 3.137361s, f: append, value: 28 }
  - { id: o29, client: c3, at: 3.164484s, f: append, value: 29 }
  - { id: o30, client: c2, at: 3.216383s, f: append, value: 30 }
  - { id: o31, client: c2, at: 3.264613s, f: append, value: 31 }
  - { id: o32, client: c1, at: 3.31277s, f: read }
  - { id: o33, client: c1, at: 3.389891s, f: append, value: 33 }
  - { id: o34, client: c3, at: 3.588671s, f: read }
  - { id: o35, client: c1, at: 3.69732s, f: read }
  - { id: o36, client: c3, at: 3.716652s, f: append, value: 36 }
  - { id: o37, client: c2, at: 3.853661s, f: read }
  - { id: o38, client: c3, at: 4.144389s, f: append, value: 38 }
  - { id: o39, client: c3, at: 4.342496s, f: append, value: 39 }
  - { id: o40, client: c3, at: 4.434146s, f: append, value: 40 }
  - { id: o41, client: c3, at: 4.535395s, f: read }
  - { id: o42, client: c3, at: 4.564239s, f: read }
  - { id: o43, client: c2, at: 4.757283s, f: append, value: 43 }
  - { id: o44, client: c3, at: 4.938688s, f: read }
  - { id: o45, client: c3, at: 5.118554s, f: read }
  - { id: o46, client: c3, at: 5.21356s, f: append, value: 46 }
  - { id: o47, client: c1, at: 5.526409s, f: read }
  - { id: o48, client: c2, at: 5.9096s, f: append, value: 48 }
  - { id: o49, client: c1, at: 5.930299s, f: read }
  - { id: o50, client: c1, at: 6.555448s, f: read }
  - { id: o51, client: c2, at: 6.558703s, f: read }
  - { id: o52, client: c2, at: 6.680473s, f: read }
  - { id: o53, client: c1, at: 6.89009s, f: read }
  - { id: o54, client: c2, at: 6.95344s, f: read }
  - { id: o55, client: c1, at: 7.000243s, f: read }
  - { id: o56, client: c3, at: 7.013846s, f: read }
  - { id: o57, client: c1, at: 7.239351s, f: read }
  - { id: o58, client: c1, at: 7.290824s, f: read }
  - { id: o59, client: c2, at: 7.305665s, f: read }
  - { id: o60, client: c1, at: 7.400937s, f: read }
