# lease-lasts is violated: ended-early: c3's "extend -> ok, token 1" extended a lease of 1s, which nobody released, but c1's "query the holder -> none" found it over 330.604ms after c3's extend began (the clients were connected to etcd2, etcd3).
format: 12
edition: 15
violated: lease-lasts
found-in: { file: etcd-15247-aimed.yaml }
description: etcd-15247-aimed
app: "./lock.app.ts"
nodes: [etcd1, etcd2, etcd3]
clients: { names: [c1, c2, c3], target: any, try: 500ms, timeout: 500ms, retry: false }
workload:
  lease: { operations: 120, within: 6s, lease: 1s, mix: { acquire: 1, extend: 4, release: 0, holder: 1 } }
network: { latency: 1ms..5ms, loss: 0%, duplicate: 0% }
start: warm
settle: 20s
check: [lease-lasts]
allow: [slow-recovery]
expect: valid
seed: 6
ending: quiet-first
watch: short
heal: 8.88s
faults:
  - { name: slow-sync-1, slow-sync: likely-leader, extra: 3.5s, at: 3.88s, for: 1s }
plan:
  - { id: o1, client: c1, at: 2.896277s, f: extend }
  - { id: o2, client: c3, at: 2.901159s, f: extend }
  - { id: o3, client: c3, at: 3.030383s, f: extend }
  - { id: o4, client: c3, at: 3.034146s, f: acquire, lease: 1000 }
  - { id: o5, client: c2, at: 3.049308s, f: extend }
  - { id: o6, client: c3, at: 3.122352s, f: extend }
  - { id: o7, client: c3, at: 3.177671s, f: holder }
  - { id: o8, client: c2, at: 3.193823s, f: extend }
  - { id: o9, client: c3, at: 3.216934s, f: acquire, lease: 1000 }
  - { id: o10, client: c1, at: 3.229871s, f: extend }
  - { id: o11, client: c2, at: 3.240727s, f: extend }
  - { id: o12, client: c1, at: 3.245539s, f: extend }
  - { id: o13, client: c1, at: 3.315523s, f: extend }
  - { id: o14, client: c1, at: 3.337204s, f: acquire, lease: 1000 }
  - { id: o15, client: c1, at: 3.388922s, f: acquire, lease: 1000 }
  - { id: o16, client: c3, at: 3.410913s, f: extend }
  - { id: o17, client: c1, at: 3.418885s, f: extend }
  - { id: o18, client: c2, at: 3.433289s, f: acquire, lease: 1000 }
  - { id: o19, client: c1, at: 3.436964s, f: extend }
  - { id: o20, client: c3, at: 3.490186s, f: extend }
  - { id: o21, client: c1, at: 3.491975s, f: extend }
  - { id: o22, client: c2, at: 3.605397s, f: acquire, lease: 1000 }
  - { id: o23, client: c1, at: 3.632636s, f: extend }
  - { id: o24, client: c2, at: 3.661355s, f: acquire, lease: 1000 }
  - { id: o25, client: c1, at: 3.709662s, f: holder }
  - { id: o26, client: c2, at: 3.765734s, f: extend }
  - { id: o27, client: c1, at: 3.775894s, f: extend }
  - { id: o28, client: c3, at: 3.800077s, f: acquire, lease: 1000 }
  - { id: o29, client: c3, at: 3.813658s, f: extend }
  - { id: o30, client: c1, at: 3.882759s, f: extend }
  - { id: o31, client: c1, at: 4.082917s, f: extend }
  - { id: o32, client: c2, at: 4.268698s, f: acquire, lease: 1000 }
  - { id: o33, client: c1, at: 4.281355s, f: extend }
  - { id: o34, client: c3, at: 4.336033s, f: extend }
  - { id: o35, client: c1, at: 4.34993s, f: acquire, lease: 1000 }
  - { id: o36, client: c2, at: 4.392772s, f: extend }
  - { id: o37, client: c2, at: 4.457008s, f: holder }
  - { id: o38, client: c3, at: 4.50435s, f: holder }
  - { id: o39, client: c1, at: 4.606287s, f: acquire, lease: 1000 }
  - { id: o40, client: c2, at: 4.740263s, f: extend }
  - { id: o41, client: c1, at: 4.802266s, f: holder }
  - { id: o42, client: c1, at: 4.853678s, f: extend }
  - { id: o43, client: c3, at: 4.887449s, f: extend }
  - { id: o44, client: c2, at: 4.911868s, f: extend }
  - { id: o45, client: c3, at: 5.003296s, f: extend }
  - { id: o46, client: c1, at: 5.02305s, f: extend }
  - { id: o47, client: c3, at: 5.039702s, f: acquire, lease: 1000 }
  - { id: o48, client: c1, at: 5.080244s, f: acquire, lease: 1000 }
  - { id: o49, client: c2, at: 5.094835s, f: extend }
  - { id: o50, client: c1, at: 5.149354s, f: holder }
  - { id: o51, client: c2, at: 5.264567s, f: extend }
  - { id: o52, client: c3, at: 5.353148s, f: extend }
  - { id: o53, client: c2, at: 5.397394s, f: extend }
  - { id: o54, client: c3, at: 5.54626s, f: extend }
  - { id: o55, client: c1, at: 5.566013s, f: extend }
  - { id: o56, client: c3, at: 5.58617s, f: extend }
  - { id: o57, client: c1, at: 5.604649s, f: holder }
  - { id: o58, client: c2, at: 5.657914s, f: holder }
  - { id: o59, client: c1, at: 5.677305s, f: extend }
  - { id: o60, client: c1, at: 5.733826s, f: extend }
  - { id: o61, client: c2, at: 5.742432s, f: holder }
  - { id: o62, client: c3, at: 5.798241s, f: extend }
  - { id: o63, client: c3, at: 5.853576s, f: extend }
  - { id: o64, client: c3, at: 5.942347s, f: holder }
  - { id: o65, client: c3, at: 5.986864s, f: extend }
  - { id: o66, client: c1, at: 6.035733s, f: extend }
  - { id: o67, client: c3, at: 6.08769s, f: acquire, lease: 1000 }
  - { id: o68, client: c2, at: 6.098825s, f: acquire, lease: 1000 }
  - { id: o69, client: c3, at: 6.221081s, f: extend }
  - { id: o70, client: c3, at: 6.225175s, f: extend }
  - { id: o71, client: c2, at: 6.294342s, f: holder }
  - { id: o72, client: c3, at: 6.358809s, f: extend }
  - { id: o73, client: c1, at: 6.383404s, f: extend }
  - { id: o74, client: c2, at: 6.517971s, f: holder }
  - { id: o75, client: c1, at: 6.522332s, f: holder }
  - { id: o76, client: c2, at: 6.597987s, f: holder }
  - { id: o77, client: c1, at: 6.738307s, f: extend }
  - { id: o78, client: c1, at: 6.763776s, f: holder }
  - { id: o79, client: c1, at: 6.768094s, f: extend }
  - { id: o80, client: c3, at: 6.8462s, f: acquire, lease: 1000 }
  - { id: o81, client: c1, at: 6.853786s, f: holder }
  - { id: o82, client: c3, at: 6.894087s, f: extend }
  - { id: o83, client: c3, at: 6.915496s, f: extend }
  - { id: o84, client: c2, at: 6.921836s, f: extend }
  - { id: o85, client: c1, at: 6.928s, f: acquire, lease: 1000 }
  - { id: o86, client: c3, at: 6.933864s, f: extend }
  - { id: o87, client: c2, at: 7.051445s, f: extend }
  - { id: o88, client: c2, at: 7.069334s, f: extend }
  - { id: o89, client: c2, at: 7.249037s, f: holder }
  - { id: o90, client: c1, at: 7.252431s, f: extend }
  - { id: o91, client: c2, at: 7.341515s, f: acquire, lease: 1000 }
  - { id: o92, client: c3, at: 7.410206s, f: extend }
  - { id: o93, client: c1, at: 7.430685s, f: acquire, lease: 1000 }
  - { id: o94, client: c3, at: 7.444808s, f: extend }
  - { id: o95, client: c3, at: 7.475948s, f: extend }
  - { id: o96, client: c2, at: 7.482062s, f: extend }
  - { id: o97, client: c2, at: 7.57088s, f: extend }
  - { id: o98, client: c3, at: 7.627377s, f: acquire, lease: 1000 }
  - { id: o99, client: c1, at: 7.633146s, f: holder }
  - { id: o100, client: c1, at: 7.645802s, f: extend }
  - { id: o101, client: c2, at: 7.652547s, f: extend }
  - { id: o102, client: c1, at: 7.868416s, f: extend }
  - { id: o103, client: c3, at: 8.005562s, f: extend }
  - { id: o104, client: c1, at: 8.061528s, f: extend }
  - { id: o105, client: c3, at: 8.072355s, f: extend }
  - { id: o106, client: c3, at: 8.136443s, f: holder }
  - { id: o107, client: c2, at: 8.174468s, f: acquire, lease: 1000 }
  - { id: o108, client: c1, at: 8.205054s, f: acquire, lease: 1000 }
  - { id: o109, client: c3, at: 8.221161s, f: holder }
  - { id: o110, client: c1, at: 8.280156s, f: holder }
  - { id: o111, client: c3, at: 8.303479s, f: acquire, lease: 1000 }
  - { id: o112, client: c2, at: 8.323481s, f: extend }
  - { id: o113, client: c3, at: 8.378244s, f: extend }
  - { id: o114, client: c2, at: 8.407406s, f: acquire, lease: 1000 }
  - { id: o115, client: c2, at: 8.452328s, f: acquire, lease: 1000 }
  - { id: o116, client: c2, at: 8.492478s, f: holder }
  - { id: o117, client: c1, at: 8.542662s, f: extend }
  - { id: o118, client: c1, at: 8.682621s, f: extend }
  - { id: o119, client: c3, at: 8.800225s, f: extend }
  - { id: o120, client: c3, at: 8.811104s, f: extend }
