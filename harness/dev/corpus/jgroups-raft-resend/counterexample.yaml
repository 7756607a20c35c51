# liveness is violated: c1 (asking: append 56000001), c2 (asking: append 57000002), c3 (asking: append 57000003) were not answered within 20s after everything had healed at 12.6s, except with errors; the last error was: error java.util.concurrent.TimeoutException
format: 12
edition: 15
violated: liveness
description: jgroups-raft recovers from one partition after another
app: "./records.app.ts"
nodes: [raft1, raft2, raft3]
clients: { names: [c1, c2, c3], target: any, try: 1.2s, timeout: 1.2s, retry: false }
workload:
  records: { operations: 150, within: 10s }
network: { latency: 1ms..5ms, loss: 0%, duplicate: 0% }
start: warm
settle: 20s
check: [records-kept, invariants]
expect: valid
seed: 1
ending: requests-first
watch: short
heal: 12.6s
faults:
  - { name: partition-1, partition: [[raft1], [raft2, raft3, c1, c2, c3]], at: 2.7s, for: 4s }
  - { name: partition-2, partition: [[raft2], [raft1, raft3, c1, c2, c3]], at: 7.6s, for: 4s }
plan:
  - { id: o1, client: c2, at: 2.738778s, f: read }
  - { id: o2, client: c3, at: 2.896784s, f: append, value: 2 }
  - { id: o3, client: c2, at: 3.044739s, f: append, value: 3 }
  - { id: o4, client: c3, at: 3.068782s, f: read }
  - { id: o5, client: c3, at: 3.118861s, f: read }
  - { id: o6, client: c1, at: 3.132218s, f: append, value: 6 }
  - { id: o7, client: c2, at: 3.240453s, f: append, value: 7 }
  - { id: o8, client: c2, at: 3.271266s, f: append, value: 8 }
  - { id: o9, client: c2, at: 3.317488s, f: append, value: 9 }
  - { id: o10, client: c2, at: 3.476313s, f: read }
  - { id: o11, client: c2, at: 3.489035s, f: read }
  - { id: o12, client: c3, at: 3.586731s, f: append, value: 12 }
  - { id: o13, client: c2, at: 3.73403s, f: read }
  - { id: o14, client: c3, at: 3.76878s, f: read }
  - { id: o15, client: c1, at: 3.85066s, f: append, value: 15 }
  - { id: o16, client: c1, at: 4.029859s, f: read }
  - { id: o17, client: c3, at: 4.042213s, f: read }
  - { id: o18, client: c3, at: 4.079574s, f: read }
  - { id: o19, client: c2, at: 4.089683s, f: append, value: 19 }
  - { id: o20, client: c3, at: 4.100831s, f: read }
  - { id: o21, client: c3, at: 4.164344s, f: read }
  - { id: o22, client: c2, at: 4.217939s, f: append, value: 22 }
  - { id: o23, client: c2, at: 4.236978s, f: append, value: 23 }
  - { id: o24, client: c3, at: 4.298695s, f: read }
  - { id: o25, client: c2, at: 4.396481s, f: append, value: 25 }
  - { id: o26, client: c2, at: 4.453075s, f: append, value: 26 }
  - { id: o27, client: c3, at: 4.498311s, f: append, value: 27 }
  - { id: o28, client: c3, at: 4.500058s, f: read }
  - { id: o29, client: c3, at: 4.50753s, f: read }
  - { id: o30, client: c1, at: 4.562919s, f: read }
  - { id: o31, client: c1, at: 4.578188s, f: append, value: 31 }
  - { id: o32, client: c3, at: 4.707081s, f: read }
  - { id: o33, client: c1, at: 4.813696s, f: read }
  - { id: o34, client: c2, at: 4.848659s, f: read }
  - { id: o35, client: c1, at: 4.877367s, f: read }
  - { id: o36, client: c2, at: 4.904923s, f: append, value: 36 }
  - { id: o37, client: c2, at: 4.947953s, f: read }
  - { id: o38, client: c2, at: 5.082833s, f: append, value: 38 }
  - { id: o39, client: c2, at: 5.164702s, f: append, value: 39 }
  - { id: o40, client: c2, at: 5.187883s, f: append, value: 40 }
  - { id: o41, client: c2, at: 5.213238s, f: read }
  - { id: o42, client: c2, at: 5.376497s, f: append, value: 42 }
  - { id: o43, client: c2, at: 5.42637s, f: read }
  - { id: o44, client: c3, at: 5.461985s, f: append, value: 44 }
  - { id: o45, client: c3, at: 5.466151s, f: append, value: 45 }
  - { id: o46, client: c1, at: 5.569921s, f: append, value: 46 }
  - { id: o47, client: c3, at: 5.614235s, f: append, value: 47 }
  - { id: o48, client: c1, at: 5.76425s, f: append, value: 48 }
  - { id: o49, client: c2, at: 5.788559s, f: read }
  - { id: o50, client: c2, at: 5.937393s, f: append, value: 50 }
  - { id: o51, client: c3, at: 5.968506s, f: read }
  - { id: o52, client: c1, at: 6.111023s, f: read }
  - { id: o53, client: c2, at: 6.245413s, f: read }
  - { id: o54, client: c2, at: 6.4282s, f: read }
  - { id: o55, client: c1, at: 6.470887s, f: read }
  - { id: o56, client: c1, at: 6.572954s, f: read }
  - { id: o57, client: c1, at: 6.762487s, f: append, value: 57 }
  - { id: o58, client: c3, at: 6.785072s, f: read }
  - { id: o59, client: c2, at: 6.860615s, f: read }
  - { id: o60, client: c1, at: 6.959182s, f: append, value: 60 }
  - { id: o61, client: c1, at: 7.042479s, f: read }
  - { id: o62, client: c1, at: 7.061653s, f: read }
  - { id: o63, client: c1, at: 7.110454s, f: read }
  - { id: o64, client: c1, at: 7.21523s, f: append, value: 64 }
  - { id: o65, client: c2, at: 7.288733s, f: append, value: 65 }
  - { id: o66, client: c1, at: 7.3288s, f: append, value: 66 }
  - { id: o67, client: c3, at: 7.438816s, f: append, value: 67 }
  - { id: o68, client: c2, at: 7.444762s, f: append, value: 68 }
  - { id: o69, client: c2, at: 7.471904s, f: append, value: 69 }
  - { id: o70, client: c1, at: 7.480191s, f: append, value: 70 }
  - { id: o71, client: c2, at: 7.485768s, f: read }
  - { id: o72, client: c3, at: 7.492168s, f: append, value: 72 }
  - { id: o73, client: c1, at: 7.51798s, f: append, value: 73 }
  - { id: o74, client: c3, at: 7.547749s, f: read }
  - { id: o75, client: c1, at: 7.677834s, f: append, value: 75 }
  - { id: o76, client: c1, at: 7.706571s, f: read }
  - { id: o77, client: c2, at: 7.749483s, f: append, value: 77 }
  - { id: o78, client: c2, at: 7.791372s, f: append, value: 78 }
  - { id: o79, client: c1, at: 7.832607s, f: read }
  - { id: o80, client: c2, at: 7.941021s, f: read }
  - { id: o81, client: c1, at: 8.00188s, f: append, value: 81 }
  - { id: o82, client: c2, at: 8.201968s, f: read }
  - { id: o83, client: c1, at: 8.223392s, f: append, value: 83 }
  - { id: o84, client: c1, at: 8.383933s, f: read }
  - { id: o85, client: c1, at: 8.419356s, f: read }
  - { id: o86, client: c3, at: 8.508558s, f: append, value: 86 }
  - { id: o87, client: c2, at: 8.554536s, f: append, value: 87 }
  - { id: o88, client: c1, at: 8.615774s, f: read }
  - { id: o89, client: c1, at: 8.865134s, f: read }
  - { id: o90, client: c2, at: 8.90555s, f: append, value: 90 }
  - { id: o91, client: c2, at: 8.98087s, f: read }
  - { id: o92, client: c1, at: 8.987004s, f: append, value: 92 }
  - { id: o93, client: c2, at: 8.993499s, f: read }
  - { id: o94, client: c3, at: 9.073278s, f: read }
  - { id: o95, client: c2, at: 9.188939s, f: read }
  - { id: o96, client: c3, at: 9.222841s, f: append, value: 96 }
  - { id: o97, client: c3, at: 9.230909s, f: append, value: 97 }
  - { id: o98, client: c3, at: 9.344606s, f: read }
  - { id: o99, client: c1, at: 9.35012s, f: read }
  - { id: o100, client: c1, at: 9.847173s, f: read }
  - { id: o101, client: c3, at: 9.884006s, f: read }
  - { id: o102, client: c3, at: 9.903173s, f: read }
  - { id: o103, client: c2, at: 9.941104s, f: append, value: 103 }
  - { id: o104, client: c3, at: 9.956402s, f: read }
  - { id: o105, client: c2, at: 10.0085s, f: append, value: 105 }
  - { id: o106, client: c1, at: 10.111644s, f: read }
  - { id: o107, client: c3, at: 10.112679s, f: read }
  - { id: o108, client: c2, at: 10.13357s, f: read }
  - { id: o109, client: c3, at: 10.165222s, f: read }
  - { id: o110, client: c1, at: 10.182833s, f: append, value: 110 }
  - { id: o111, client: c1, at: 10.183846s, f: read }
  - { id: o112, client: c3, at: 10.19394s, f: read }
  - { id: o113, client: c3, at: 10.324516s, f: append, value: 113 }
  - { id: o114, client: c2, at: 10.364462s, f: read }
  - { id: o115, client: c2, at: 10.387093s, f: append, value: 115 }
  - { id: o116, client: c1, at: 10.518174s, f: append, value: 116 }
  - { id: o117, client: c3, at: 10.522539s, f: append, value: 117 }
  - { id: o118, client: c1, at: 10.689902s, f: append, value: 118 }
  - { id: o119, client: c3, at: 10.715477s, f: read }
  - { id: o120, client: c1, at: 10.735552s, f: read }
  - { id: o121, client: c3, at: 10.744258s, f: read }
  - { id: o122, client: c3, at: 10.774348s, f: read }
  - { id: o123, client: c1, at: 10.804682s, f: read }
  - { id: o124, client: c1, at: 11.070188s, f: read }
  - { id: o125, client: c1, at: 11.154819s, f: read }
  - { id: o126, client: c1, at: 11.202003s, f: append, value: 126 }
  - { id: o127, client: c2, at: 11.228367s, f: append, value: 127 }
  - { id: o128, client: c3, at: 11.268729s, f: append, value: 128 }
  - { id: o129, client: c3, at: 11.344625s, f: append, value: 129 }
  - { id: o130, client: c1, at: 11.492914s, f: read }
  - { id: o131, client: c1, at: 11.525406s, f: read }
  - { id: o132, client: c1, at: 11.536708s, f: append, value: 132 }
  - { id: o133, client: c1, at: 11.581095s, f: read }
  - { id: o134, client: c2, at: 11.750404s, f: append, value: 134 }
  - { id: o135, client: c2, at: 11.796255s, f: append, value: 135 }
  - { id: o136, client: c1, at: 11.934606s, f: append, value: 136 }
  - { id: o137, client: c2, at: 12.033754s, f: read }
  - { id: o138, client: c3, at: 12.081693s, f: read }
  - { id: o139, client: c2, at: 12.139887s, f: read }
  - { id: o140, client: c1, at: 12.180249s, f: read }
  - { id: o141, client: c3, at: 12.256055s, f: append, value: 141 }
  - { id: o142, client: c2, at: 12.264326s, f: append, value: 142 }
  - { id: o143, client: c1, at: 12.283477s, f: read }
  - { id: o144, client: c1, at: 12.379235s, f: read }
  - { id: o145, client: c3, at: 12.3937s, f: append, value: 145 }
  - { id: o146, client: c3, at: 12.444885s, f: read }
  - { id: o147, client: c1, at: 12.474904s, f: append, value: 147 }
  - { id: o148, client: c2, at: 12.486037s, f: read }
  - { id: o149, client: c3, at: 12.486987s, f: append, value: 149 }
  - { id: o150, client: c1, at: 12.584551s, f: append, value: 150 }
