/** Random programs lose power. What their stories say is compared with the calls that they made, and with the files before and after. */

import { afterEach, expect, it } from "vitest";
import { recordStacks } from "../../../../hosts/machine/call-stacks.ts";
import type { Files } from "../../../../hosts/machine/disk/files.ts";
import { boot, cutPower, runUntil } from "../../../../hosts/machine/testing/scripted.ts";
import type { DiskModelName } from "../../../../sim/contract/write-order.ts";
import { finish, mix } from "../../../../sim/core/chance.ts";
import type { TraceRecord } from "../../../../sim/model/trace.ts";
import { lossesOf, lossText } from "./losses.ts";
import { storedText } from "./responses.ts";

const folders = ["/data", "/tmp"];
const paths = ["/data/a", "/data/b", "/data/c", "/tmp/d"];
const callsPerLife = 14;
const lifeMs = 20;

type State = ReadonlyMap<string, { readonly id: string; readonly bytes: Buffer }>;

/** From a start to the power cut. */
interface Life {
  readonly first: State;
  last?: State;
  /** `text` is in the words of a story. `id`: the file that was written, or the file or folder that was synced. */
  readonly calls: { readonly ms: number; readonly text: string; readonly id?: string }[];
}

function stateOf(files: Files): State {
  const present = paths.filter((path) => files.find(files.split(path)) !== undefined);
  return new Map(present.map((path) => [path, { id: files.must(path).id, bytes: files.read(files.must(path)) }]));
}

function makeCall(files: Files, below: (count: number) => number): { text: string; id?: string } {
  const [path, other] = [paths[below(paths.length)]!, paths[below(paths.length)]!];
  const file = files.find(files.split(path));
  const choice = below(10);
  if (file === undefined) {
    files.create(path, "file", 0o644);
    return { text: `created ${path}` };
  }
  if (choice === 0) {
    files.link(path, "/app/backup");
    files.remove("/app/backup");
    files.sync(files.must("/app"));
  }
  if (choice < 5) {
    files.write(file, files.size(file), Buffer.alloc(1 + below(6_000), 1));
    return { text: `wrote ${path}`, id: file.id };
  }
  if (choice < 7) {
    const synced = below(3) === 0 ? files.must(folders[below(2)]!) : file;
    files.sync(synced);
    return { text: "synced", id: synced.id };
  }
  if (choice === 7 || path === other) {
    files.remove(path);
    return { text: `removed ${path}` };
  }
  files.move(path, other);
  return { text: `renamed ${path} to ${other}` };
}

function simulate(seed: number, diskModel: DiskModelName): { lives: Life[]; trace: readonly TraceRecord[] } {
  const lives: Life[] = [];
  let draws = 0;
  const below = (count: number): number => finish(mix(seed, draws++)) % count;
  function* program({ files }: { files: Files }, start: number): Generator<number> {
    // A large directory is stored in another way.
    if (start === 1 && seed % 3 === 0) for (let i = 0; i < 40; i++) files.create(`/data/other${i}`, "file", 0o644);
    if (start === 1) files.sync(files.must("/data"));
    const life: Life = { first: stateOf(files), calls: [] };
    lives.push(life);
    for (let i = 1; i <= callsPerLife; i++) {
      yield 1;
      life.calls.push({ ms: (start - 1) * lifeMs + i, ...makeCall(files, below) });
    }
    life.last = stateOf(files);
  }
  recordStacks(true);
  const cluster = boot(program, { seed, trace: true, diskModel });
  for (const cut of [1, 2, 3]) cutPower(cluster, cut * lifeMs);
  return { lives, trace: cluster.trace };
}

/** The programs write only ones. */
const onesIn = (bytes: Buffer): number => bytes.reduce((sum, byte) => sum + byte, 0);
const folderOf = (path: string): string => path.slice(0, path.lastIndexOf("/"));

/** Returns the paths that the sentence is about. */
function checkSentence(sentence: string, { calls, last }: Life, after: State): string[] {
  const [, action = "", time, result = ""] = /^\S+ (.*) (?:at|since) ([\d.]+) ms, .*not synced; (.*)$/.exec(sentence) ?? [];
  const call = calls.find(({ ms }) => ms === Number(time));
  const syncedLater = calls.filter(({ ms, text }) => text === "synced" && ms > Number(time)).map(({ id }) => id);
  const [verb, first = "", , second] = action.split(" ");
  if (verb === "wrote") {
    const path = action.split(" ").at(-1)!;
    const [was, is] = [last!.get(path)!, after.get(path)!];
    const lost = /\d+(?= of them)/.exec(result)?.[0] ?? first.replaceAll(",", "");
    expect([call?.id, Number(lost)], sentence).toEqual([was.id, onesIn(was.bytes) - onesIn(is.bytes)]);
    expect(syncedLater, sentence).not.toContain(was.id);
    const own = calls.filter(({ id }) => id === was.id);
    const unsynced = own.length - 1 - own.findLastIndex(({ text }) => text === "synced");
    expect(Number(/\d+(?= other)/.exec(result)?.[0] ?? 0), sentence).toBeLessThan(unsynced);
    if (result.includes("grew")) expect(is.bytes.length, sentence).toBeGreaterThan(was.bytes.length - Number(lost));
    return [path];
  }
  const path = second === undefined || second.startsWith("/") ? (second ?? first) : `${folderOf(first)}/${second}`;
  expect(call?.text, sentence).toBe(verb === "renamed" ? `renamed ${first} to ${path}` : action);
  expect(syncedLater, sentence).not.toContain(folderOf(path));
  if (result.endsWith("gone")) expect(after.has(path), sentence).toBe(false);
  else if (result.includes("earlier file")) expect(after.get(path)!.id, sentence).not.toBe(last!.get(path)!.id);
  else expect([last!.has(first), after.has(first)], sentence).toEqual([false, true]);
  return [first, path];
}

/** What a story would say of the writes to one file, had a response followed them. */
function checkSyncs(records: readonly TraceRecord[], id: string, { calls, last }: Life, after: State): void {
  const text = storedText(records.filter((record) => record.kind !== "append" || record.log === id));
  const own = calls.filter((call) => call.id === id);
  const writes = own.filter((call) => call.text !== "synced");
  const names = new Set(writes.map((call) => call.text.at(-1)));
  if (names.size < 3) expect(new Set(text.match(/(?<=to |and )[a-d]\b/g))).toEqual(names);
  const isCalledSynced = !/had not|a part|did not|failed/.test(text);
  if (own.at(-1)?.text === "synced") expect(isCalledSynced, text).toBe(true);
  const [was, is] = [last!, after].map((state) => [...state.values()].find((file) => file.id === id));
  if (isCalledSynced && is !== undefined) expect(is.bytes.equals(was!.bytes), text).toBe(true);
}

afterEach(() => void recordStacks(false));

it.each(["strict", "ext4"] as const)("says of syncs, renames and losses what a %s disk has done", (model) => {
  const sentences: string[] = [];
  for (let seed = 1; seed <= 120; seed++) {
    const { lives, trace } = simulate(seed, model);
    const crashes = trace.filter((record) => record.kind === "crash");
    for (const [i, crash] of crashes.entries()) {
      const [life, after] = [lives[i]!, lives[i + 1]!.first];
      const own = lossesOf(trace, crash).map((loss) => lossText(trace, crash, loss, false));
      const named = own.flatMap((sentence) => checkSentence(sentence, life, after));
      for (const path of paths.filter((one) => !named.includes(one))) {
        const [was, is] = [life.last!, after].map((state) => `${state.get(path)?.id} ${state.get(path)?.bytes.toString("hex")}`);
        expect(was === is, `seed ${seed} does not mention ${path}`).toBe(true);
      }
      for (const { id } of life.last!.values()) checkSyncs(trace.slice(crashes[i - 1]?.n, crash.n), id, life, after);
      sentences.push(...own);
    }
  }
  for (const result of [
    /; lost/,
    /to it survived/,
    /of them are lost/,
    /it is gone/,
    /it is back/,
    /undone$/m,
    /undone, and/,
    /earlier file is/,
  ])
    expect(sentences.join("\n")).toMatch(result);
});

it("does not blame the program for a sync that lied", () => {
  recordStacks(true);
  const cluster = boot(
    function* ({ files }) {
      if (files.find(["data", "a"]) !== undefined) return;
      const file = files.create("/data/a", "file", 0o644);
      files.sync(files.must("/data"));
      yield 5;
      files.write(file, 0, Buffer.from("abc"));
      files.sync(file);
    },
    { trace: true },
  );
  runUntil(cluster, 1);
  cluster.addDiskFault("liar", "n1", { kind: "lies", beyond: true });
  cutPower(cluster, 9);
  const { trace } = cluster;
  const crash = trace.find((record) => record.kind === "crash")!;
  expect(lossText(trace, crash, lossesOf(trace, crash)[0]!, false)).toContain("the sync at 5.000 ms only pretended to store it");
  expect(storedText(trace)).toBe("n1 wrote to a with a sync that did not store it");
});

it("traces the writes that a full disk refuses, under the file's present name, and without changing the run", () => {
  function* program({ files }: { files: Files }): Generator<number> {
    const file = files.create("/data/a", "file", 0o644);
    files.write(file, 0, Buffer.alloc(4_000, 1));
    files.move("/data/a", "/data/b");
    yield 5;
    expect(() => files.write(file, 4_000, Buffer.alloc(200, 1))).toThrow();
  }
  const [traced, plain] = [true, false].map((trace) => {
    const cluster = boot(program, { trace });
    runUntil(cluster, 1);
    cluster.addDiskFault("full", "n1", { kind: "full" });
    runUntil(cluster, 9);
    return cluster;
  });
  expect(traced!.trace.flatMap((record) => (record.kind === "disk" ? record.says : []))).toEqual([
    "writes only 96 of 200 bytes at offset 4000 of /data/b, because the disk is full",
    "fails to write 104 bytes at offset 4096 of /data/b, because the disk is full",
  ]);
  expect(traced!.digestText()).toBe(plain!.digestText());
});

it("says that a sync has failed, and not that there was none", () => {
  recordStacks(true);
  const sentences = [1, 2, 3, 4, 5, 6].flatMap((seed) => {
    function* program({ files }: { files: Files }): Generator<number> {
      yield 5;
      const file = files.create("/data/a", "file", 0o644);
      files.write(file, 0, Buffer.from("abc"));
      for (const entry of [file, files.must("/data")]) expect(() => files.sync(entry)).toThrow("EIO");
    }
    const cluster = boot(program, { seed, trace: true });
    runUntil(cluster, 1);
    cluster.addDiskFault("error", "n1", { kind: "unsyncable" });
    cutPower(cluster, 9);
    const { trace } = cluster;
    expect(storedText(trace)).toBe("n1 wrote to a with a sync that failed");
    const crash = trace.find((record) => record.kind === "crash")!;
    return lossesOf(trace, crash).map((loss) => lossText(trace, crash, loss, false));
  });
  expect(sentences[0]).toContain("created /data/a at 5.000 ms, the sync at 5.000 ms failed; it is gone");
});
