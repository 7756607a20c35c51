# liveness is violated: c1 (asking n0: read x), c2 (asking n1: read x), c3 (asking n2: read x), c4 (asking n0: read x), c5 (asking n1: read x), c6 (asking n2: read x) were not answered within 10s after everything had healed at 12.765939s
format: 12
edition: 15
violated: liveness
description: "hashicorp/raft behind lin-kv stays linearizable under all tolerated faults, and typical misuses of it do not"
program: "./hashicorp"
program-hash: "sha256:ddc91be2fa50608b"
supports: [membership]
nodes: [n0, n1, n2]
spare: [n3]
clients: { names: [c1, c2, c3, c4, c5, c6], target: sticky, try: 300ms, timeout: 300ms, retry: false }
workload:
  lin-kv: { operations: 150, within: 4s, mix: { read: 5, write: 3, cas: 2 }, values: unique, keys: 2 }
network: { latency: 1ms..5ms, loss: 0%, duplicate: 0% }
settle: 10s
check: [linearizable]
expect: valid
seed: 549
ending: quiet-first
heal: 12.765939s
faults:
  - { name: tolerated-late-messages.1, hold: [n2 -> n0, n2 -> n1, n2 -> n3, n0 -> n2, n1 -> n2, n3 -> n2], at: 1.181254s, for: 1.169953s }
  - { name: tolerated-late-messages.2, hold: [n1 -> n0, n1 -> n2, n1 -> n3, n0 -> n1, n2 -> n1, n3 -> n1], at: 2.351208s, for: 10.126ms }
  - { name: tolerated-late-messages.3, hold: [n2 -> n0, n2 -> n1, n2 -> n3, n0 -> n2, n1 -> n2, n3 -> n2], at: 2.361335s, for: 94.417ms }
  - { name: tolerated-late-messages.4, hold: [n0 -> n1, n0 -> n2, n0 -> n3, n1 -> n0, n2 -> n0, n3 -> n0], at: 2.455753s, for: 940.367ms }
  - { name: tolerated-late-messages.5, hold: [n2 -> n0, n2 -> n1, n2 -> n3, n0 -> n2, n1 -> n2, n3 -> n2], at: 3.396121s, for: 7.121ms }
  - { name: tolerated-late-messages.6, hold: [n1 -> n0, n1 -> n2, n1 -> n3, n0 -> n1, n2 -> n1, n3 -> n1], at: 3.403243s, for: 17.121ms }
  - { name: tolerated-late-messages.7, hold: [n0 -> n1, n0 -> n2, n0 -> n3, n1 -> n0, n2 -> n0, n3 -> n0], at: 3.420365s, for: 603.151ms }
  - { name: tolerated-power-cut.8, power-cut: n1, between: handlers, at: 4.023517s, for: 1us }
  - { name: tolerated-late-messages.9, hold: [n1 -> n0, n1 -> n2, n1 -> n3, n0 -> n1, n2 -> n1, n3 -> n1], at: 4.023519s, for: 20.633ms }
  - { name: tolerated-late-messages.10, hold: [n0 -> n1, n0 -> n2, n0 -> n3, n1 -> n0, n2 -> n0, n3 -> n0], at: 4.044153s, for: 688.849ms }
  - { name: tolerated-late-messages.11, hold: [n1 -> n0, n1 -> n2, n1 -> n3, n0 -> n1, n2 -> n1, n3 -> n1], at: 4.733003s, for: 245.255ms }
  - { name: tolerated-late-messages.12, hold: [n2 -> n0, n2 -> n1, n2 -> n3, n0 -> n2, n1 -> n2, n3 -> n2], at: 4.978259s, for: 10.037ms }
  - { name: tolerated-late-messages.13, hold: [n1 -> n0, n1 -> n2, n1 -> n3, n0 -> n1, n2 -> n1, n3 -> n1], at: 4.988297s, for: 15.569ms }
  - { name: tolerated-late-messages.14, hold: [n0 -> n1, n0 -> n2, n0 -> n3, n1 -> n0, n2 -> n0, n3 -> n0], at: 5.003867s, for: 769.842ms }
  - { name: tolerated-late-messages.15, hold: [n1 -> n0, n1 -> n2, n1 -> n3, n0 -> n1, n2 -> n1, n3 -> n1], at: 5.77371s, for: 6.723ms }
  - { name: tolerated-late-messages.16, hold: [n0 -> n1, n0 -> n2, n0 -> n3, n1 -> n0, n2 -> n0, n3 -> n0], at: 5.780434s, for: 72.715ms }
  - { name: tolerated-late-messages.17, hold: [n2 -> n0, n2 -> n1, n2 -> n3, n0 -> n2, n1 -> n2, n3 -> n2], at: 5.85315s, for: 530.552ms }
  - { name: tolerated-late-messages.18, hold: [n1 -> n0, n1 -> n2, n1 -> n3, n0 -> n1, n2 -> n1, n3 -> n1], at: 6.383703s, for: 518.281ms }
  - { name: tolerated-late-messages.19, hold: [n0 -> n1, n0 -> n2, n0 -> n3, n1 -> n0, n2 -> n0, n3 -> n0], at: 6.901985s, for: 587.393ms }
  - { name: tolerated-late-messages.20, hold: [n1 -> n0, n1 -> n2, n1 -> n3, n0 -> n1, n2 -> n1, n3 -> n1], at: 7.489379s, for: 827.105ms }
  - { name: tolerated-late-messages.21, hold: [n2 -> n0, n2 -> n1, n2 -> n3, n0 -> n2, n1 -> n2, n3 -> n2], at: 8.316485s, for: 952.249ms }
  - { name: tolerated-late-messages.22, hold: [n1 -> n0, n1 -> n2, n1 -> n3, n0 -> n1, n2 -> n1, n3 -> n1], at: 9.268735s, for: 58.177ms }
  - { name: tolerated-late-messages.23, hold: [n2 -> n0, n2 -> n1, n2 -> n3, n0 -> n2, n1 -> n2, n3 -> n2], at: 9.326913s }
plan:
  - { id: o2, client: c1, at: 1us, f: cas, key: x, from: 0, to: 2 }
  - { id: o3, client: c2, at: 125.002ms, f: write, key: x, value: 3 }
  - { id: o8, client: c3, at: 250.003ms, f: write, key: "y", value: 8 }
  - { id: o50, client: c4, at: 375.004ms, f: write, key: "y", value: 50 }
  - { id: o24, client: c5, at: 500.005ms, f: write, key: "y", value: 24 }
  - { id: o17, client: c6, at: 503.588ms, f: write, key: x, value: 17 }
  - { id: o6, client: c1, at: 505.432ms, f: write, key: "y", value: 6 }
  - { id: o9, client: c2, at: 581.723ms, f: read, key: x }
  - { id: o37, client: c3, at: 625.006ms, f: cas, key: x, from: 35, to: 37 }
  - { id: o52, client: c4, at: 633.947ms, f: write, key: x, value: 52 }
  - { id: o35, client: c5, at: 651.522ms, f: cas, key: x, from: 22, to: 35 }
  - { id: o38, client: c6, at: 651.523ms, f: write, key: "y", value: 38 }
  - { id: o12, client: c1, at: 651.524ms, f: write, key: x, value: 12 }
  - { id: o15, client: c2, at: 651.525ms, f: write, key: "y", value: 15 }
  - { id: o68, client: c4, at: 672.561ms, f: write, key: x, value: 68 }
  - { id: o39, client: c6, at: 672.562ms, f: write, key: x, value: 39 }
  - { id: o73, client: c3, at: 697.984ms, f: write, key: x, value: 73 }
  - { id: o18, client: c1, at: 697.985ms, f: write, key: x, value: 18 }
  - { id: o22, client: c2, at: 715.156ms, f: write, key: x, value: 22 }
  - { id: o69, client: c4, at: 715.157ms, f: write, key: x, value: 69 }
  - { id: o43, client: c5, at: 732.574ms, f: cas, key: x, from: 39, to: 43 }
  - { id: o51, client: c6, at: 732.575ms, f: cas, key: x, from: 3, to: 51 }
  - { id: o76, client: c3, at: 732.576ms, f: write, key: "y", value: 76 }
  - { id: o77, client: c1, at: 732.577ms, f: write, key: "y", value: 77 }
  - { id: o48, client: c2, at: 753.306ms, f: write, key: "y", value: 48 }
  - { id: o70, client: c4, at: 753.307ms, f: cas, key: x, from: 35, to: 70 }
  - { id: o79, client: c3, at: 793.308ms, f: write, key: x, value: 79 }
  - { id: o86, client: c1, at: 793.309ms, f: write, key: x, value: 86 }
  - { id: o57, client: c5, at: 816.261ms, f: write, key: x, value: 57 }
  - { id: o64, client: c6, at: 816.262ms, f: cas, key: "y", from: 6, to: 64 }
  - { id: o53, client: c2, at: 816.263ms, f: write, key: x, value: 53 }
  - { id: o113, client: c3, at: 816.264ms, f: cas, key: x, from: 18, to: 113 }
  - { id: o87, client: c1, at: 816.265ms, f: write, key: "y", value: 87 }
  - { id: o114, client: c4, at: 824.46ms, f: write, key: x, value: 114 }
  - { id: o90, client: c1, at: 841.271ms, f: write, key: x, value: 90 }
  - { id: o58, client: c5, at: 848.587ms, f: cas, key: x, from: 57, to: 58 }
  - { id: o65, client: c2, at: 848.588ms, f: cas, key: x, from: 58, to: 65 }
  - { id: o131, client: c4, at: 848.589ms, f: write, key: x, value: 131 }
  - { id: o105, client: c1, at: 859.12ms, f: write, key: x, value: 105 }
  - { id: o134, client: c4, at: 871.648ms, f: write, key: "y", value: 134 }
  - { id: o111, client: c1, at: 878.755ms, f: cas, key: "y", from: 48, to: 111 }
  - { id: o80, client: c6, at: 891.248ms, f: cas, key: x, from: 17, to: 80 }
  - { id: o149, client: c3, at: 891.249ms, f: write, key: "y", value: 149 }
  - { id: o136, client: c4, at: 891.25ms, f: cas, key: x, from: 131, to: 136 }
  - { id: o67, client: c5, at: 931.251ms, f: write, key: x, value: 67 }
  - { id: o72, client: c2, at: 931.252ms, f: write, key: "y", value: 72 }
  - { id: o153, client: c3, at: 931.253ms, f: cas, key: "y", from: 149, to: 153 }
  - { id: o117, client: c1, at: 1.681255s, f: write, key: "y", value: 117 }
  - { id: o144, client: c4, at: 1.806256s, f: write, key: x, value: 144 }
  - { id: o4, client: c5, at: 1.828578s, f: read, key: x }
  - { id: o85, client: c2, at: 1.931257s, f: cas, key: "y", from: 84, to: 85 }
  - { id: o126, client: c1, at: 2.056258s, f: cas, key: "y", from: 117, to: 126 }
  - { id: o145, client: c4, at: 2.153989s, f: write, key: "y", value: 145 }
  - { id: o78, client: c5, at: 2.169609s, f: cas, key: "y", from: 50, to: 78 }
  - { id: o91, client: c2, at: 2.306259s, f: write, key: x, value: 91 }
  - { id: o11, client: c6, at: 2.327597s, f: read, key: x }
  - { id: o147, client: c4, at: 2.327598s, f: write, key: x, value: 147 }
  - { id: o84, client: c5, at: 2.327599s, f: write, key: "y", value: 84 }
  - { id: o14, client: c2, at: 2.351209s, f: read, key: "y" }
  - { id: o162, client: c3, at: 2.359412s, f: write, key: "y", value: 162 }
  - { id: o138, client: c1, at: 2.361336s, f: cas, key: "y", from: 134, to: 138 }
  - { id: o13, client: c6, at: 2.455754s, f: read, key: x }
  - { id: o102, client: c5, at: 2.455755s, f: cas, key: x, from: 69, to: 102 }
  - { id: o120, client: c2, at: 3.028928s, f: write, key: x, value: 120 }
  - { id: o163, client: c3, at: 3.315515s, f: write, key: "y", value: 163 }
  - { id: o99, client: c6, at: 3.389074s, f: write, key: x, value: 99 }
  - { id: o1, client: c4, at: 3.396122s, f: read, key: x }
  - { id: o151, client: c1, at: 3.396123s, f: cas, key: "y", from: 50, to: 151 }
  - { id: o25, client: c5, at: 3.39998s, f: read, key: "y" }
  - { id: o23, client: c2, at: 3.403244s, f: read, key: x }
  - { id: o177, client: c3, at: 3.706952s, f: cas, key: "y", from: 130, to: 177 }
  - { id: o28, client: c6, at: 3.863868s, f: read, key: x }
  - { id: o141, client: c5, at: 3.983869s, f: cas, key: "y", from: 72, to: 141 }
  - { id: o34, client: c2, at: 4.013603s, f: read, key: "y" }
  - { id: o16, client: c4, at: 4.02352s, f: read, key: "y" }
  - { id: o10, client: c1, at: 4.042976s, f: read, key: x }
  - { id: o5, client: c3, at: 4.044154s, f: read, key: "y" }
  - { id: o128, client: c6, at: 4.330741s, f: write, key: x, value: 128 }
  - { id: o170, client: c5, at: 4.617328s, f: cas, key: "y", from: 165, to: 170 }
  - { id: o154, client: c2, at: 4.697078s, f: cas, key: x, from: 53, to: 154 }
  - { id: o166, client: c4, at: 4.956487s, f: cas, key: x, from: 159, to: 166 }
  - { id: o19, client: c1, at: 4.963048s, f: read, key: x }
  - { id: o178, client: c3, at: 4.975273s, f: cas, key: "y", from: 151, to: 178 }
  - { id: o54, client: c6, at: 4.988298s, f: read, key: "y" }
  - { id: o40, client: c5, at: 5.003868s, f: read, key: x }
  - { id: o164, client: c2, at: 5.290455s, f: cas, key: x, from: 114, to: 164 }
  - { id: o180, client: c3, at: 5.555509s, f: write, key: x, value: 180 }
  - { id: o130, client: c6, at: 5.744933s, f: cas, key: "y", from: 126, to: 130 }
  - { id: o182, client: c5, at: 5.76677s, f: write, key: "y", value: 182 }
  - { id: o172, client: c4, at: 5.780435s, f: write, key: "y", value: 172 }
  - { id: o36, client: c2, at: 5.834475s, f: read, key: x }
  - { id: o189, client: c3, at: 5.848817s, f: write, key: x, value: 189 }
  - { id: o59, client: c6, at: 5.853151s, f: read, key: x }
  - { id: o20, client: c1, at: 5.853152s, f: read, key: x }
  - { id: o185, client: c5, at: 6.139739s, f: cas, key: "y", from: 72, to: 185 }
  - { id: o21, client: c4, at: 6.370646s, f: read, key: "y" }
  - { id: o7, client: c3, at: 6.38701s, f: read, key: x }
  - { id: o159, client: c6, at: 6.703597s, f: write, key: x, value: 159 }
  - { id: o152, client: c1, at: 6.870585s, f: write, key: x, value: 152 }
  - { id: o168, client: c2, at: 6.901986s, f: cas, key: "y", from: 167, to: 168 }
  - { id: o199, client: c5, at: 6.96266s, f: write, key: x, value: 199 }
  - { id: o194, client: c3, at: 7.249247s, f: cas, key: x, from: 189, to: 194 }
  - { id: o61, client: c6, at: 7.252761s, f: read, key: x }
  - { id: o42, client: c2, at: 7.260723s, f: read, key: x }
  - { id: o62, client: c5, at: 7.48064s, f: read, key: x }
  - { id: o32, client: c4, at: 7.48938s, f: read, key: x }
  - { id: o158, client: c1, at: 8.254323s, f: write, key: "y", value: 158 }
  - { id: o213, client: c3, at: 8.303749s, f: cas, key: x, from: 210, to: 213 }
  - { id: o56, client: c2, at: 8.316486s, f: read, key: x }
  - { id: o201, client: c5, at: 8.316487s, f: write, key: x, value: 201 }
  - { id: o175, client: c4, at: 8.59743s, f: write, key: x, value: 175 }
  - { id: o29, client: c1, at: 8.783325s, f: read, key: x }
  - { id: o179, client: c2, at: 8.88966s, f: write, key: x, value: 179 }
  - { id: o205, client: c5, at: 9.176247s, f: write, key: x, value: 205 }
  - { id: o181, client: c4, at: 9.252401s, f: cas, key: "y", from: 50, to: 181 }
  - { id: o165, client: c1, at: 9.258216s, f: write, key: "y", value: 165 }
  - { id: o204, client: c2, at: 9.268736s, f: write, key: "y", value: 204 }
  - { id: o83, client: c6, at: 9.268737s, f: read, key: "y" }
  - { id: o218, client: c3, at: 9.323751s, f: cas, key: "y", from: 15, to: 218 }
  - { id: o195, client: c4, at: 9.324889s, f: cas, key: "y", from: 182, to: 195 }
  - { id: o210, client: c5, at: 9.6135s, f: cas, key: x, from: 208, to: 210 }
  - { id: o227, client: c1, at: 9.900087s, f: write, key: x, value: 227 }
  - { id: o225, client: c2, at: 9.988618s, f: cas, key: x, from: 216, to: 225 }
  - { id: o203, client: c4, at: 10.186674s, f: write, key: "y", value: 203 }
  - { id: o216, client: c5, at: 10.417152s, f: write, key: x, value: 216 }
  - { id: o30, client: c1, at: 10.42311s, f: read, key: "y" }
  - { id: o235, client: c2, at: 10.473261s, f: cas, key: x, from: 234, to: 235 }
  - { id: o220, client: c4, at: 10.506257s, f: cas, key: "y", from: 126, to: 220 }
  - { id: o263, client: c5, at: 11.046434s, f: write, key: x, value: 263 }
  - { id: o233, client: c1, at: 11.333021s, f: write, key: x, value: 233 }
  - { id: o249, client: c2, at: 11.372992s, f: write, key: "y", value: 249 }
  - { id: o223, client: c4, at: 11.906194s, f: write, key: "y", value: 223 }
  - { id: o271, client: c5, at: 12.192781s, f: write, key: "y", value: 271 }
  - { id: o234, client: c1, at: 12.479368s, f: write, key: x, value: 234 }
  - { id: o71, client: c2, at: 12.548358s, f: read, key: x }
