/** Probes of IndexedDB in tabs that stay open. */

import type { Probe, Step } from "./probe.ts";

const both: Step[] = [
  ["a", "await connect()"],
  ["b", "await connect()"],
];
const alone = (name: string, code: string): Probe => ({ name, steps: [["a", `await connect(); ${code}`]] });

/** Makes random requests on a store with a key generator and three indexes, and returns a hash of all results. */
const randomRequests = (seed: number): string => `
  let state = ${seed}, hash = 0, count = 0;
  const below = (n) => (state = (state * 48271) % 2147483647) % n;
  const pick = (...choices) => choices[below(choices.length)];
  const anyKey = () => pick(below(12), below(12), below(4) + 0.5, "k" + below(4), [below(2), "k"], new Date(below(3)), new Uint8Array(below(2)));
  const range = () => pick(anyKey, () => null, () => IDBKeyRange.lowerBound(anyKey(), !below(2)), () => IDBKeyRange.upperBound(anyKey(), !below(2)),
    () => IDBKeyRange.bound(below(5), anyKey(), !below(2), !below(2)))();
  const direction = () => pick("next", "prev", "nextunique", "prevunique");
  const value = () => ({ ...(below(4) && { id: anyKey() }), one: anyKey(), unique: below(30), many: [anyKey(), anyKey(), null] });
  const note = (what) => {
    count++;
    const text = JSON.stringify([what], (_, part) => (part?.byteLength === undefined ? part : "bytes " + part.byteLength));
    for (const letter of text) hash = (hash * 31 + letter.charCodeAt(0)) | 0;
  };
  const request = indexedDB.open(key);
  request.onupgradeneeded = () => {
    const s = request.result.createObjectStore("s", { keyPath: "id", autoIncrement: true });
    s.createIndex("one", "one");
    s.createIndex("unique", "unique", { unique: true });
    s.createIndex("many", "many", { multiEntry: true });
  };
  my.db = await result(request);
  for (let round = 0; round < 40; round++) {
    const s = store();
    s.transaction.onerror = (event) => event.preventDefault();
    const source = () => pick(s, s.index("one"), s.index("unique"), s.index("many"));
    const walk = async () => {
      const opened = source().openCursor(range(), direction());
      for (let cursor, left = 6; (cursor = await result(opened)) && left-- > 0; ) {
        note([cursor.key, cursor.primaryKey, cursor.value]);
        if (!below(5)) note(await attempt(() => result(below(3) ? cursor.update({ ...value(), id: cursor.primaryKey }) : cursor.delete())));
        try {
          pick(() => cursor.continue(), () => cursor.advance(2), () => cursor.continue(anyKey()), () => cursor.continuePrimaryKey(anyKey(), anyKey()))();
        } catch (error) {
          note(error.name);
          cursor.continue();
        }
      }
    };
    const put = () => result(s.put(value()));
    for (let i = 0; i < 10; i++)
      note(await attempt(pick(put, put, put, put, walk, () => result(s.add(value())), () => result(s.delete(below(6) ? anyKey() : range())),
        () => result(source().get(range())), () => result(source().count(range())), () => result(source().getAll(range(), below(4))),
        () => result(source().getAllKeys({ query: range(), direction: direction() })))));
    if (!below(4)) s.transaction.abort();
    note(await ending(s.transaction));
  }
  return [count, hash];`;

export const indexedDbProbes: readonly Probe[] = [
  ...[1, 2, 3].map((seed): Probe => ({ name: `400 random requests, seed ${seed}`, steps: [["a", randomRequests(seed)]] })),
  alone(
    "a request from a microtask, and from a timer",
    `const s = store(); hold(s);
     await null;
     const early = attempt(() => void s.get(1));
     await wait(0);
     return [await early, await attempt(() => void s.get(1))];`,
  ),
  alone(
    "microtasks run between listeners, and errors bubble",
    `const s = store(); s.add(1, 1);
     const request = s.add(1, 1);
     for (const [name, target] of [["request", request], ["transaction", s.transaction], ["connection", my.db]])
       for (const capture of [false, true])
         target.addEventListener("error", (event) => { see(name + event.eventPhase); queueMicrotask(() => see("microtask")); }, capture);
     watch(s.put(2, 2), "later", "success");
     return [await ending(s.transaction), seen, await storedKeys()];`,
  ),
  alone(
    "a listener that throws",
    `addEventListener("error", (event) => { see(event.error); event.preventDefault(); });
     const s = store();
     s.put(1, 1).onsuccess = () => { throw "oops"; };
     return [await ending(s.transaction), seen, await storedKeys()];`,
  ),
  alone(
    "a request that fails after commit()",
    `const s = store();
     for (const k of [1, 1, 2]) {
       const request = s.add(0, k);
       request.onsuccess = request.onerror = (event) => { see(event.type + " " + request.error?.name); event.preventDefault(); };
     }
     s.transaction.commit();
     return [await ending(s.transaction), seen, await storedKeys()];`,
  ),
  alone(
    "commit() in the listener of an error that it does not handle",
    `const s = store(); s.add(0, 1);
     s.add(0, 1).onerror = () => s.transaction.commit();
     return [await ending(s.transaction), await storedKeys()];`,
  ),
  alone(
    "the order of events of transactions on one store",
    `for (const mode of ["readwrite", "readonly", "readwrite"]) {
       const s = store(mode);
       watch(s.get(1), mode, "success");
       watch(s.transaction, mode, "complete");
     }
     return heard(6);`,
  ),
  alone(
    "values are cloned",
    `const value = { map: new Map([[1, new Set([2])]]), date: new Date(5), bytes: new Uint8Array([1, 2]), big: 1n, own: new (class A { x = 1; })() };
     value.self = value;
     store().put(value, 1);
     value.bytes[0] = 9;
     const copy = await result(store().get(1));
     return [copy.self === copy, copy.map.get(1).has(2), copy.date instanceof Date, [...copy.bytes], typeof copy.big, copy.own.constructor.name,
       await attempt(() => store().put(() => {}, 2)), await attempt(() => store().put({ later: Promise.resolve() }, 2)),
       await attempt(() => void store().put(new Proxy({}, {}), 2))];`,
  ),
  {
    name: "a Blob and a File reach another tab",
    steps: [
      ...both,
      ["a", `await ending(store().put([new Blob(["x"], { type: "a/b" }), new File(["y"], "y.txt")], 1).transaction)`],
      [
        "b",
        `const [blob, file] = await result(store().get(1)); return [blob.type, await blob.text(), file.name, await file.text()]`,
      ],
    ],
  },
  {
    name: "two tabs count in transactions",
    steps: [
      ...both,
      ...(["a", "b"] as const).map(
        (tab): Step => [
          tab,
          `my.counted = (async () => {
             for (let i = 0; i < 30; i++) { const s = store(); s.put(((await result(s.get(1))) ?? 0) + 1, 1); await ending(s.transaction); }
           })()`,
        ],
      ),
      ["a", "await my.counted"],
      ["b", "await my.counted; return result(store().get(1))"],
    ],
  },
  {
    name: "a stopped tab's transaction blocks its store, and no other",
    steps: [
      ...both,
      ["a", `const s = store(); await result(s.put(1, "x")); hold(s)`],
      ["a", "stop"],
      ["b", `for (const name of ["s", "t"]) store("readonly", name).count().onsuccess = (e) => see(name + e.target.result)`],
      ["b", "return heard(1)"],
      ["a", "resume"],
      ["a", "my.isDone = true"],
      ["b", "return heard(1)"],
    ],
  },
  {
    name: "readers share a store, and a waiting writer holds up later readers",
    steps: [
      ...both,
      ["a", `const s = store("readonly"); await result(s.get(0)); hold(s)`],
      [
        "b",
        `["readonly", "readwrite", "readonly"].forEach((mode, i) => watch(store(mode).get(1), i, "success")); return heard(1)`,
      ],
      ["a", "my.isDone = true"],
      ["b", "return heard(2)"],
    ],
  },
  {
    name: "an upgrade by another tab, for which the connection closes",
    steps: [
      ["a", "await connect(); my.db.onversionchange = (e) => { see([e.oldVersion, e.newVersion]); my.db.close(); }"],
      ["b", `watch(indexedDB.open(key, 3), "open", "blocked", "upgradeneeded", "success"); return heard(2)`],
      ["a", "return [seen, my.db.version, await attempt(() => store()), await attempt(() => result(indexedDB.open(key, 1)))]"],
    ],
  },
  {
    name: "an upgrade waits for a stopped tab, and later opens wait for the upgrade",
    steps: [
      ["a", "await connect(); my.db.onversionchange = () => my.db.close()"],
      ["a", "stop"],
      ["b", `watch(indexedDB.open(key, 2), "upgrade", "blocked", "success"); watch(indexedDB.open(key), "open", "success")`],
      ["b", "return heard(0)"],
      ["a", "resume"],
      ["b", "return heard(2)"],
    ],
  },
  {
    name: "an upgrade waits for the transaction of a closing connection",
    steps: [
      ["a", `await connect(); watch(my.db, "db", "versionchange"); const s = store(); s.put(1, "x"); hold(s); my.db.close()`],
      ["b", `watch(indexedDB.open(key, 2), "open", "blocked", "success"); return heard(1)`],
      ["a", "my.isDone = true; return seen"],
      ["b", "await connect(); return [seen, await storedKeys()]"],
    ],
  },
  {
    name: "a deletion by another tab",
    steps: [
      ["a", "await connect(); my.db.onversionchange = (e) => see([e.oldVersion, e.newVersion])"],
      ["b", `watch(indexedDB.deleteDatabase(key), "delete", "blocked", "success"); return heard(1)`],
      ["a", `see(await ending(store().put(1, 1).transaction)); my.db.close(); return seen`],
      ["b", "return [await heard(1), (await indexedDB.databases()).some(({ name }) => name === key)]"],
    ],
  },
  {
    name: "over the quota, a put fails at its commit, and a delete succeeds",
    steps: [
      ["a", `await connect(); await ending(store().put(1, "old").transaction)`],
      ["a", "fill disk"],
      // Chromium remembers for 30 s how much space it had.
      [
        "a",
        `await wait(31000);
         const put = store().put(1, "new");
         watch(put, "put", "success", "error");
         return [await ending(put.transaction), seen, await ending(store().delete("old").transaction), await storedKeys()];`,
      ],
      ["a", "free disk"],
    ],
  },
];
