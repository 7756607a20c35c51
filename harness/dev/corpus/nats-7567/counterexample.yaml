# records-kept is violated: lost: c1 added 177 and was acknowledged, but c2's "read -> [1,3,7,8,10,12,14,51,52,54,56,64,58,59,61,73,75,76,77,79,80,82,86,87,91,127,128,181,184,185,190,192,178,186,188]" lacks it.
format: 12
edition: 15
violated: records-kept
description: "JetStream keeps every acknowledged message if it syncs each one, and loses them in a power cut by default"
app: "./nats.app.ts"
program-hash: "sha256:75d4fd1fad57b7ee"
env: { SYNC_INTERVAL: "\"2m\"" }
nodes: [nats1, nats2, nats3]
clients: { names: [c1, c2, c3], target: sticky, try: 500ms, timeout: 500ms, retry: false }
workload:
  records: { operations: 100, within: 40s }
network: { latency: 1ms..5ms, loss: 0%, duplicate: 0% }
start: first
settle: 1m
check: [records-kept, invariants]
expect: valid
seed: 38
ending: quiet-first
watch: short
heal: 48.54s
faults:
  - { name: tolerated-late-messages.1, hold: likely-leader, direction: out, clients: keep, at: 11.52535s, for: 6.594837s }
  - { name: tolerated-late-messages.2, hold: nats2, direction: out, clients: keep, at: 18.501366s, for: 3.663655s }
  - { name: tolerated-isolation-from-peers.3, partition: likely-leader, clients: keep, at: 26.107597s, for: 6.209387s }
  - { name: tolerated-isolation-from-peers.4, partition: likely-leader, clients: keep, at: 33.522224s, for: 6.829725s }
  - { name: power-cut-1, power-cut: nats3, between: any, at: 34.945346s, for: 588ms }
  - { name: tolerated-late-messages.5, hold: likely-leader, direction: out, clients: keep, at: 43.005444s, for: 4.675583s }
plan:
  - { id: o1, client: c3, at: 8.545832s, f: append, value: 1 }
  - { id: o2, client: c1, at: 8.560526s, f: read }
  - { id: o3, client: c3, at: 8.616985s, f: append, value: 3 }
  - { id: o4, client: c2, at: 8.658032s, f: read }
  - { id: o5, client: c3, at: 9.041425s, f: read }
  - { id: o6, client: c3, at: 9.624057s, f: read }
  - { id: o7, client: c2, at: 9.883406s, f: append, value: 7 }
  - { id: o8, client: c1, at: 9.988315s, f: append, value: 8 }
  - { id: o9, client: c2, at: 10.041397s, f: read }
  - { id: o10, client: c1, at: 10.207527s, f: append, value: 10 }
  - { id: o11, client: c2, at: 10.496824s, f: read }
  - { id: o12, client: c2, at: 10.53116s, f: append, value: 12 }
  - { id: o13, client: c3, at: 10.647504s, f: read }
  - { id: o14, client: c3, at: 11.286s, f: append, value: 14 }
  - { id: o15, client: c2, at: 11.8215s, f: append, value: 15 }
  - { id: o16, client: c3, at: 11.828429s, f: append, value: 16 }
  - { id: o17, client: c3, at: 11.908386s, f: read }
  - { id: o18, client: c2, at: 12.04434s, f: read }
  - { id: o19, client: c1, at: 12.128287s, f: append, value: 19 }
  - { id: o20, client: c2, at: 12.186022s, f: read }
  - { id: o21, client: c1, at: 12.271274s, f: read }
  - { id: o22, client: c1, at: 12.294102s, f: append, value: 22 }
  - { id: o23, client: c2, at: 12.332478s, f: read }
  - { id: o24, client: c1, at: 12.390648s, f: read }
  - { id: o25, client: c1, at: 12.461903s, f: read }
  - { id: o26, client: c1, at: 12.797044s, f: append, value: 26 }
  - { id: o27, client: c2, at: 12.873615s, f: append, value: 27 }
  - { id: o28, client: c1, at: 13.272933s, f: append, value: 28 }
  - { id: o29, client: c2, at: 13.37412s, f: read }
  - { id: o30, client: c1, at: 13.562411s, f: append, value: 30 }
  - { id: o31, client: c2, at: 13.69129s, f: append, value: 31 }
  - { id: o32, client: c1, at: 13.788771s, f: append, value: 32 }
  - { id: o33, client: c1, at: 14.103821s, f: read }
  - { id: o34, client: c1, at: 14.534803s, f: read }
  - { id: o35, client: c1, at: 14.786274s, f: read }
  - { id: o36, client: c2, at: 15.193115s, f: read }
  - { id: o37, client: c1, at: 15.595463s, f: read }
  - { id: o38, client: c1, at: 15.823206s, f: read }
  - { id: o39, client: c2, at: 15.87737s, f: append, value: 39 }
  - { id: o40, client: c2, at: 15.996271s, f: read }
  - { id: o41, client: c1, at: 16.217682s, f: append, value: 41 }
  - { id: o42, client: c3, at: 16.54832s, f: read }
  - { id: o43, client: c1, at: 17.027363s, f: read }
  - { id: o44, client: c1, at: 17.038581s, f: append, value: 44 }
  - { id: o45, client: c1, at: 17.295894s, f: read }
  - { id: o46, client: c1, at: 17.345095s, f: append, value: 46 }
  - { id: o47, client: c2, at: 17.995722s, f: append, value: 47 }
  - { id: o48, client: c1, at: 18.130492s, f: read }
  - { id: o49, client: c1, at: 18.134602s, f: read }
  - { id: o50, client: c1, at: 18.259191s, f: read }
  - { id: o51, client: c1, at: 18.8484s, f: append, value: 51 }
  - { id: o52, client: c1, at: 18.990486s, f: append, value: 52 }
  - { id: o53, client: c3, at: 19.108908s, f: append, value: 53 }
  - { id: o54, client: c1, at: 19.357988s, f: append, value: 54 }
  - { id: o55, client: c2, at: 19.474503s, f: read }
  - { id: o56, client: c1, at: 19.612358s, f: append, value: 56 }
  - { id: o57, client: c2, at: 19.674993s, f: read }
  - { id: o58, client: c1, at: 19.798141s, f: append, value: 58 }
  - { id: o59, client: c1, at: 19.97483s, f: append, value: 59 }
  - { id: o60, client: c3, at: 20.339817s, f: read }
  - { id: o61, client: c1, at: 20.347726s, f: append, value: 61 }
  - { id: o62, client: c3, at: 20.424474s, f: append, value: 62 }
  - { id: o63, client: c3, at: 20.610709s, f: read }
  - { id: o64, client: c2, at: 20.647538s, f: append, value: 64 }
  - { id: o65, client: c3, at: 20.666114s, f: append, value: 65 }
  - { id: o66, client: c3, at: 20.793001s, f: read }
  - { id: o67, client: c3, at: 20.842454s, f: read }
  - { id: o68, client: c2, at: 21.281948s, f: read }
  - { id: o69, client: c3, at: 21.634516s, f: read }
  - { id: o70, client: c1, at: 21.693637s, f: read }
  - { id: o71, client: c3, at: 21.833097s, f: read }
  - { id: o72, client: c3, at: 22.010429s, f: read }
  - { id: o73, client: c2, at: 22.08638s, f: append, value: 73 }
  - { id: o74, client: c3, at: 22.743988s, f: read }
  - { id: o75, client: c2, at: 23.318811s, f: append, value: 75 }
  - { id: o76, client: c3, at: 23.401212s, f: append, value: 76 }
  - { id: o77, client: c3, at: 23.431202s, f: append, value: 77 }
  - { id: o78, client: c2, at: 23.826985s, f: read }
  - { id: o79, client: c2, at: 23.949691s, f: append, value: 79 }
  - { id: o80, client: c3, at: 24.042501s, f: append, value: 80 }
  - { id: o81, client: c1, at: 24.049368s, f: read }
  - { id: o82, client: c1, at: 24.125083s, f: append, value: 82 }
  - { id: o83, client: c2, at: 24.437262s, f: read }
  - { id: o84, client: c3, at: 24.915874s, f: read }
  - { id: o85, client: c1, at: 25.028384s, f: read }
  - { id: o86, client: c2, at: 25.034389s, f: append, value: 86 }
  - { id: o87, client: c2, at: 25.136813s, f: append, value: 87 }
  - { id: o88, client: c1, at: 25.205925s, f: read }
  - { id: o89, client: c2, at: 25.508885s, f: read }
  - { id: o90, client: c2, at: 25.549802s, f: read }
  - { id: o91, client: c2, at: 25.778529s, f: append, value: 91 }
  - { id: o92, client: c3, at: 26.267124s, f: read }
  - { id: o93, client: c3, at: 26.345047s, f: append, value: 93 }
  - { id: o94, client: c2, at: 26.371901s, f: append, value: 94 }
  - { id: o95, client: c1, at: 26.421466s, f: append, value: 95 }
  - { id: o96, client: c1, at: 26.437208s, f: append, value: 96 }
  - { id: o97, client: c1, at: 26.474216s, f: read }
  - { id: o98, client: c3, at: 26.6606s, f: append, value: 98 }
  - { id: o99, client: c1, at: 27.122745s, f: read }
  - { id: o100, client: c2, at: 27.124581s, f: read }
  - { id: o101, client: c1, at: 27.556504s, f: append, value: 101 }
  - { id: o102, client: c3, at: 27.720782s, f: append, value: 102 }
  - { id: o103, client: c1, at: 27.837042s, f: append, value: 103 }
  - { id: o104, client: c2, at: 28.498237s, f: append, value: 104 }
  - { id: o105, client: c1, at: 28.510281s, f: read }
  - { id: o106, client: c1, at: 28.523019s, f: append, value: 106 }
  - { id: o107, client: c1, at: 28.648959s, f: read }
  - { id: o108, client: c2, at: 28.651979s, f: read }
  - { id: o109, client: c2, at: 28.787515s, f: append, value: 109 }
  - { id: o110, client: c3, at: 28.918142s, f: append, value: 110 }
  - { id: o111, client: c2, at: 29.110052s, f: read }
  - { id: o112, client: c2, at: 29.131072s, f: read }
  - { id: o113, client: c2, at: 29.358849s, f: append, value: 113 }
  - { id: o114, client: c1, at: 29.525197s, f: append, value: 114 }
  - { id: o115, client: c2, at: 29.606525s, f: append, value: 115 }
  - { id: o116, client: c3, at: 30.445389s, f: append, value: 116 }
  - { id: o117, client: c2, at: 30.614009s, f: read }
  - { id: o118, client: c2, at: 30.630829s, f: read }
  - { id: o119, client: c2, at: 30.848802s, f: append, value: 119 }
  - { id: o120, client: c2, at: 31.144285s, f: read }
  - { id: o121, client: c3, at: 31.774119s, f: read }
  - { id: o122, client: c3, at: 32.300004s, f: read }
  - { id: o123, client: c2, at: 33.258691s, f: append, value: 123 }
  - { id: o124, client: c2, at: 33.53815s, f: read }
  - { id: o125, client: c1, at: 33.928663s, f: append, value: 125 }
  - { id: o126, client: c1, at: 34.012923s, f: append, value: 126 }
  - { id: o127, client: c3, at: 34.336706s, f: append, value: 127 }
  - { id: o128, client: c2, at: 34.34038s, f: append, value: 128 }
  - { id: o129, client: c1, at: 34.415784s, f: read }
  - { id: o130, client: c3, at: 34.874109s, f: read }
  - { id: o131, client: c3, at: 35.362375s, f: read }
  - { id: o132, client: c2, at: 35.452908s, f: read }
  - { id: o133, client: c1, at: 36.134567s, f: read }
  - { id: o134, client: c3, at: 36.207767s, f: read }
  - { id: o135, client: c3, at: 36.454369s, f: read }
  - { id: o136, client: c2, at: 36.531641s, f: read }
  - { id: o137, client: c1, at: 36.605488s, f: append, value: 137 }
  - { id: o138, client: c1, at: 36.664351s, f: read }
  - { id: o139, client: c1, at: 36.709661s, f: append, value: 139 }
  - { id: o140, client: c2, at: 37.016175s, f: append, value: 140 }
  - { id: o141, client: c2, at: 37.108276s, f: append, value: 141 }
  - { id: o142, client: c1, at: 37.334545s, f: read }
  - { id: o143, client: c1, at: 37.44762s, f: append, value: 143 }
  - { id: o144, client: c3, at: 37.638897s, f: read }
  - { id: o145, client: c3, at: 37.757661s, f: append, value: 145 }
  - { id: o146, client: c2, at: 38.000329s, f: append, value: 146 }
  - { id: o147, client: c2, at: 38.390667s, f: read }
  - { id: o148, client: c3, at: 38.628701s, f: read }
  - { id: o149, client: c1, at: 38.824643s, f: read }
  - { id: o150, client: c3, at: 38.907058s, f: read }
  - { id: o151, client: c3, at: 39.023896s, f: read }
  - { id: o152, client: c1, at: 39.028589s, f: append, value: 152 }
  - { id: o153, client: c3, at: 39.075752s, f: append, value: 153 }
  - { id: o154, client: c1, at: 39.375341s, f: read }
  - { id: o155, client: c1, at: 39.739949s, f: append, value: 155 }
  - { id: o156, client: c2, at: 40.202918s, f: append, value: 156 }
  - { id: o157, client: c2, at: 40.416805s, f: append, value: 157 }
  - { id: o158, client: c3, at: 40.660146s, f: append, value: 158 }
  - { id: o159, client: c3, at: 40.901409s, f: read }
  - { id: o160, client: c2, at: 40.986985s, f: read }
  - { id: o161, client: c1, at: 41.022744s, f: append, value: 161 }
  - { id: o162, client: c3, at: 41.173315s, f: read }
  - { id: o163, client: c2, at: 41.224202s, f: append, value: 163 }
  - { id: o164, client: c3, at: 41.3756s, f: append, value: 164 }
  - { id: o165, client: c3, at: 41.792663s, f: append, value: 165 }
  - { id: o166, client: c2, at: 41.980388s, f: append, value: 166 }
  - { id: o167, client: c1, at: 42.500305s, f: append, value: 167 }
  - { id: o168, client: c3, at: 42.566251s, f: append, value: 168 }
  - { id: o169, client: c3, at: 42.799433s, f: read }
  - { id: o170, client: c3, at: 42.844039s, f: read }
  - { id: o171, client: c3, at: 42.903563s, f: read }
  - { id: o172, client: c1, at: 42.947294s, f: append, value: 172 }
  - { id: o173, client: c2, at: 43.022236s, f: append, value: 173 }
  - { id: o174, client: c1, at: 43.280875s, f: append, value: 174 }
  - { id: o175, client: c2, at: 43.628558s, f: append, value: 175 }
  - { id: o176, client: c2, at: 43.977426s, f: read }
  - { id: o177, client: c1, at: 44.418566s, f: append, value: 177 }
  - { id: o178, client: c2, at: 44.569322s, f: append, value: 178 }
  - { id: o179, client: c1, at: 45.173818s, f: read }
  - { id: o180, client: c3, at: 45.391961s, f: read }
  - { id: o181, client: c1, at: 45.533035s, f: append, value: 181 }
  - { id: o182, client: c1, at: 45.533942s, f: read }
  - { id: o183, client: c3, at: 45.828664s, f: read }
  - { id: o184, client: c3, at: 45.997531s, f: append, value: 184 }
  - { id: o185, client: c1, at: 46.449532s, f: append, value: 185 }
  - { id: o186, client: c2, at: 46.472154s, f: append, value: 186 }
  - { id: o187, client: c2, at: 46.491266s, f: read }
  - { id: o188, client: c2, at: 46.742292s, f: append, value: 188 }
  - { id: o189, client: c2, at: 46.761971s, f: read }
  - { id: o190, client: c3, at: 46.821391s, f: append, value: 190 }
  - { id: o191, client: c2, at: 47.121783s, f: read }
  - { id: o192, client: c1, at: 47.378797s, f: append, value: 192 }
  - { id: o193, client: c1, at: 47.782094s, f: read }
  - { id: o194, client: c1, at: 47.853712s, f: append, value: 194 }
  - { id: o195, client: c1, at: 48.15673s, f: append, value: 195 }
  - { id: o196, client: c1, at: 48.227355s, f: append, value: 196 }
  - { id: o197, client: c2, at: 48.286781s, f: append, value: 197 }
  - { id: o198, client: c3, at: 48.307097s, f: append, value: 198 }
  - { id: o199, client: c2, at: 48.308969s, f: read }
  - { id: o200, client: c1, at: 48.445325s, f: read }
