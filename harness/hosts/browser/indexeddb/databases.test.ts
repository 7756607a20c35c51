/** IndexedDB with several tabs, which end or stop between any two tasks. */

import { expect, it } from "vitest";
import { inMacrotask } from "../../../sim/tasks/drain.ts";
import type { TabEnding } from "../tab.ts";
import { indexedDbGlobals } from "./interfaces.ts";
import { describeNote } from "./notes.ts";
import { FakeProfile, type FakeTab } from "./testing/fake-tabs.ts";

class Profile extends FakeProfile {
  readonly log: unknown[] = [];

  /** A tab with a connection `db`, whose object store `store()` returns in a new transaction. */
  connect(id: string): FakeTab {
    const tab = this.open(id);
    Object.assign(tab.globals, { db: undefined, store: undefined, log: (value: unknown) => void this.log.push(value) });
    tab.evaluate(`
      const request = indexedDB.open("notes");
      request.onupgradeneeded = () => request.result.createObjectStore("s", { autoIncrement: true });
      request.onsuccess = () => (db = request.result);
      store = (mode = "readwrite") => db.transaction("s", mode).objectStore("s");`);
    this.run();
    return tab;
  }

  /** What a new tab reads. */
  keys(): unknown {
    this.connect("reader").evaluate(`store("readonly").getAllKeys().onsuccess = (event) => log(event.target.result)`);
    this.run();
    return this.log.pop();
  }
}

function test(name: string, body: (profile: Profile, a: FakeTab) => void): void {
  it(name, () =>
    inMacrotask(() => {
      for (let seed = 1; seed <= 5; seed++) {
        const profile = new Profile(seed);
        body(profile, profile.connect("a"));
        expect(profile.errors).toEqual([]);
      }
    }),
  );
}

for (const how of ["reload", "close", "kill"] satisfies TabEnding[]) {
  test(`a ${how} aborts an open transaction, and keeps one that has called commit()`, (profile, a) => {
    a.evaluate(`const s = store(); s.put(1, "kept"); s.transaction.commit(); store().put(1, "lost");`);
    a.end(how);
    expect(profile.keys()).toEqual(["kept"]);
  });
}

test("commit() saves a transaction behind other commits, and not behind an open transaction", (profile, a) => {
  const commit = (key: number): string => `{ const s = store(); s.put(0, ${key}); s.transaction.commit(); }`;
  profile.connect("b").evaluate(commit(1));
  a.evaluate(`${commit(2)} ${commit(3)} store().put(0, 4); ${commit(5)}`);
  a.end("reload");
  expect(profile.keys()).toEqual([1, 2, 3]);
});

test("a tab that ends after any task leaves all of a transaction or nothing", () => {
  const outcomes = new Set<string>();
  for (let tasks = 0; tasks < 6; tasks++) {
    const profile = new Profile();
    const a = profile.connect("a");
    a.evaluate(`const s = store(); s.add(1).onsuccess = () => s.add(2); s.transaction.oncomplete = () => log("complete");`);
    let left = tasks;
    profile.run(() => left-- === 0);
    a.end("kill");
    outcomes.add(`${profile.keys()} ${profile.log}`);
  }
  expect([...outcomes]).toEqual([" ", "1,2 ", "1,2 complete"]);
});

test("a transaction is active in microtasks, and not in a later task", (profile, a) => {
  a.globals["s"] = undefined;
  const attempt = `() => { try { s.get(1); log("accepted"); } catch (error) { log(error.name); } }`;
  a.evaluate(`s = store(); Promise.resolve().then(${attempt});`);
  a.evaluate(`(${attempt})()`);
  expect(profile.log).toEqual(["accepted", "TransactionInactiveError"]);
});

test("a stopped tab's open transaction blocks others until it goes on", (profile, a) => {
  const b = profile.connect("b");
  a.evaluate(`store().put("new", 1)`);
  a.stop();
  b.evaluate(`store("readonly").get(1).onsuccess = (event) => log(event.target.result)`);
  profile.run();
  expect(profile.log).toEqual([]);
  a.resume();
  profile.run();
  expect(profile.log).toEqual(["new"]);
});

test("a stopped tab that has called commit() blocks nobody", (profile, a) => {
  a.evaluate(`for (const key of [1, 2]) { const s = store(); s.put(0, key); s.transaction.commit(); }`);
  a.stop();
  expect(profile.keys()).toEqual([1, 2]);
});

test("an upgrade waits for the connection of another tab, until that tab ends", (profile, a) => {
  a.evaluate(`db.onversionchange = (event) => log("versionchange " + event.newVersion)`);
  profile.connect("b").evaluate(`
    db.close();
    const request = indexedDB.open("notes", 2);
    request.onblocked = request.onupgradeneeded = request.onsuccess = (event) => log(event.type);`);
  profile.run();
  expect(profile.log).toEqual(["versionchange 2", "blocked"]);
  expect(profile.loop.next).toBeUndefined();
  a.end("close");
  profile.run();
  expect(profile.log.slice(2)).toEqual(["upgradeneeded", "success"]);
});

test("an upgrade is reverted when its tab ends, and the next request gets its turn", (profile, a) => {
  a.evaluate(`store().put(1, "old")`);
  a.evaluate(`
    db.close();
    indexedDB.open("notes", 2).onupgradeneeded = ({ target }) => {
      target.result.deleteObjectStore("s");
      target.result.createObjectStore("t").put(1, 1);
      log("upgrading");
    };`);
  profile.run(() => profile.log.length > 0);
  a.stop();
  const b = profile.connect("b");
  a.end("reload");
  profile.run();
  b.evaluate(`log([db.version, ...db.objectStoreNames])`);
  expect(profile.log).toEqual(["upgrading", [1, "s"]]);
  expect(profile.keys()).toEqual(["old"]);
});

test("over the quota, a put is aborted at its commit, and a delete succeeds", (profile, a) => {
  a.evaluate(`store().put(1, 1); store().put(2, 2);`);
  profile.run();
  profile.isFull = true;
  a.evaluate(`
    const s = store();
    s.put(3, 3).onsuccess = () => log("success");
    s.transaction.onabort = () => log(s.transaction.error.name);
    store().delete(1);`);
  expect(profile.keys()).toEqual([2]);
  expect(profile.log).toEqual(["success", "QuotaExceededError"]);
});

test("an abort reverts the key generator, and a page cannot change a stored key", (profile, a) => {
  a.evaluate(`
    const s = store();
    s.put(0, 100).onsuccess = () => s.transaction.abort();
    store().put(0);
    store().put(0, [1]);
    store().openCursor(null, "prev").onsuccess = ({ target }) => (target.result.key[0] = 9);`);
  expect(profile.keys()).toEqual([1, [1]]);
});

test("a listener that throws is reported, and aborts its transaction", (profile, a) => {
  a.evaluate(`store().put(1, 1).onsuccess = () => { throw "oops"; }`);
  expect(profile.keys()).toEqual([]);
  expect(profile.errors.splice(0)).toEqual(["oops"]);
});

test("notes name the stores, keys, line and outcome", (profile, a) => {
  a.evaluate(`const s = store(); s.get(0); s.add("x"); s.delete(IDBKeyRange.bound("a", "b", true)); store().add("y", 1);`);
  profile.run();
  a.evaluate(`store().clear()`);
  a.end("reload");
  expect(profile.notes.map((note) => `${note.tab} ${note.line} ${describeNote(note)}`)).toEqual([
    "a page.js:1 commits an upgrade of notes",
    'a page.js:1 commits a transaction in notes: put 1 in s, delete above "a" up to "b" in s',
    "a page.js:1 a transaction in notes is aborted, because a request failed with ConstraintError: put 1 in s",
    "a page.js:1 a transaction in notes is aborted, because its tab was reloaded: clear s",
  ]);
});

test("each tab has classes of its own, so a patch reaches no other", (profile, a) => {
  a.evaluate(`IDBObjectStore.prototype.put = () => log("patched"); store().put(1, "a");`);
  profile.connect("b").evaluate(`store().put(1, "b")`);
  expect(profile.keys()).toEqual(["b"]);
  expect(profile.log).toEqual(["patched"]);
  expect(Object.keys(profile.open("c").globals)).toEqual(indexedDbGlobals);
});

test("aborts the transaction of a stopped tab once it has blocked another for a minute", (profile, a) => {
  const b = profile.connect("b");
  a.evaluate(`store().add("a").transaction.onabort = (event) => log(event.target.error.name)`);
  a.stop();
  profile.run(undefined, 100_000);
  b.evaluate(`store().add("b").transaction.oncomplete = () => log("complete")`);
  const startMs = profile.nowMs;
  profile.run(() => profile.log.length > 0, 100_000);
  expect(Math.round((profile.nowMs - startMs) / 1_000)).toBe(60);
  a.resume();
  profile.run();
  expect(profile.log).toEqual(["complete", "TimeoutError"]);
  expect(profile.keys()).toEqual([1]);
});

/** How long a cursor takes for 300 records, in ms, if the page runs `step` at each. It logs their values. */
function scanMs(profile: Profile, tab: FakeTab, step: string): number {
  profile.log.length = 0;
  const startMs = profile.nowMs;
  tab.evaluate(`
    const s = store();
    s.openCursor().onsuccess = ({ target: { result: cursor } }) => { if (cursor) { log(cursor.value); ${step} } };`);
  profile.run(() => profile.log.length === 300);
  const tookMs = profile.nowMs - startMs;
  profile.run();
  return tookMs;
}

test("a cursor fetches records in batches, unless it seeks or the transaction makes other requests", (profile, a) => {
  a.evaluate(`const s = store(); for (let i = 0; i < 300; i++) s.add(i);`);
  profile.run();
  expect(scanMs(profile, a, "cursor.continue()")).toBeLessThan(15);
  expect(profile.log).toEqual([...Array(300).keys()]);
  expect(scanMs(profile, a, "cursor.continue(cursor.key + 1)")).toBeGreaterThan(60);
  expect(scanMs(profile, a, `s.put("new", cursor.key + 1); cursor.key < 300 && cursor.continue()`)).toBeGreaterThan(60);
  expect(profile.log).toEqual([0, ...Array(299).fill("new")]);
});
