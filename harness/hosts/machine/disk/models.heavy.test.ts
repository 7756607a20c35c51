/** What each disk model can leave after a power cut. */

import { describe, expect, it } from "vitest";
import type { Cluster } from "../../../sim/cluster.ts";
import { finish, mix } from "../../../sim/core/chance.ts";
import { boot, cutPower, type ScriptOptions } from "../testing/scripted.ts";
import type { Files } from "./files.ts";
import { makeImage } from "./image.ts";
import { remainsOf } from "./power-cut.ts";

const page = 4_096;
const image = makeImage(
  ["/data"],
  [
    ["/data/small", Buffer.from("old")],
    ["/data/table", Buffer.alloc(3 * page, "o")],
  ],
);

type Work = (files: Files) => unknown;
interface Options extends ScriptOptions {
  readonly cutMs?: number;
  readonly before?: (cluster: Cluster) => void;
}

/** Runs of one byte are counted: "o*4096 n*2". */
const shown = (bytes: Buffer): string =>
  bytes
    .toString("latin1")
    .replaceAll("\0", "0")
    .replace(/(.)\1{4,}/g, (run, byte) => `(${byte}*${run.length})`);

/** Every state in which a power cut after `work` leaves these files. */
function statesAfter(work: Work, names: string, { cutMs = 10, before, ...options }: Options = {}): string[] {
  const states = new Set<string>();
  const look = (files: Files, name: string): string => {
    const entry = files.find(["data", name]);
    return entry === undefined ? "-" : shown(files.read(entry));
  };
  for (let seed = 1; seed <= 150; seed++) {
    const cluster = boot(
      ({ files }, start) => {
        if (start === 1) work(files);
        else
          states.add(
            names
              .split(" ")
              .map((name) => look(files, name))
              .join(" "),
          );
      },
      { diskModel: "ext4", image, seed, ...options },
    );
    before?.(cluster);
    cutPower(cluster, cutMs);
  }
  return [...states].sort();
}

const file = (files: Files, name: string) => files.find(["data", name]) ?? files.create(`/data/${name}`, "file", 0o644);
const put = (files: Files, name: string, at: number, text: string) => files.write(file(files, name), at, Buffer.from(text));
const fsync = (files: Files, name: string) => files.sync(file(files, name));
const fdatasync = (files: Files, name: string) => files.sync(file(files, name), { isDataOnly: true });
const syncFolder = (files: Files) => files.sync(files.must("/data"));

describe("on ext4, the name of a new file", () => {
  const [durable, atRisk] = [[""], ["", "-"]];
  const cases: [string, string[], Work][] = [
    ["its own fdatasync", durable, (files) => fdatasync(files, "new")],
    ["a sync of any directory", durable, (files) => files.sync(files.must("/"))],
    ["an fsync of an unchanged file", atRisk, (files) => fsync(files, "table")],
    ["an overwrite with fsync", durable, (files) => [put(files, "table", 0, "n"), fsync(files, "table")]],
    ["an overwrite with fdatasync", atRisk, (files) => [put(files, "table", 0, "n"), fdatasync(files, "table")]],
    ["an append with fdatasync", durable, (files) => [put(files, "small", 3, "n"), fdatasync(files, "small")]],
    ["a rename with fsync", durable, (files) => [files.move("/data/small", "/data/b"), fsync(files, "b")]],
    ["a rename with fdatasync", atRisk, (files) => [files.move("/data/small", "/data/b"), fdatasync(files, "b")]],
  ];
  it.each(cases)("after %s: %j", (_, states, then) => {
    expect(statesAfter((files) => [file(files, "new"), then(files)], "new")).toEqual(states);
  });

  it("is not covered by an earlier change of the synced file, unless the sync allocates blocks", () => {
    const states = (at: number) =>
      statesAfter((files) => [put(files, "table", at, "n"), file(files, "new"), fsync(files, "table")], "new");
    expect([states(0), states(3 * page)]).toEqual([atRisk, durable]);
  });
});

it.each(["ext4", "strict"] as const)("under %s, the sync of a range covers only its pages", (diskModel) => {
  const work: Work = (files) => {
    for (const at of [0, 1, 2 * page]) put(files, "table", at, "n");
    files.sync(file(files, "table"), { isDataOnly: true, range: [1, 2] });
  };
  expect(statesAfter(work, "table", { diskModel })).toEqual(["nn(o*12286)", "nn(o*8190)n(o*4095)"]);
});

describe("on ext4", () => {
  it("an append ends with a write or with a page", () => {
    const work: Work = (files) => [put(files, "small", 3, "ab"), put(files, "small", 5, "c".repeat(page))];
    expect(statesAfter(work, "small")).toEqual(["old", "oldab", "oldab(c*4091)", "oldab(c*4096)"]);
  });

  it("an append reads as zeroes to the end of its first block, once the journal has committed its size", () => {
    const work: Work = (files) => [put(files, "small", 3, "c".repeat(page)), syncFolder(files)];
    expect(statesAfter(work, "small")).toEqual(["old(0*4093)", "old(c*4093)", "old(c*4096)"]);
  });

  it("an overwrite can survive an earlier append", () => {
    const work: Work = (files) => [put(files, "table", 3 * page, "a"), put(files, "table", 0, "n")];
    expect(statesAfter(work, "table")).toEqual(["(o*12288)", "(o*12288)a", "n(o*12287)", "n(o*12287)a"]);
  });

  it("an overwrite tears at a sector, and the first write to a reserved block does not", () => {
    const text = "n".repeat(1_024);
    expect(statesAfter((files) => put(files, "table", 0, text), "table")).toContain("(n*512)(o*11776)");
    const work: Work = (files) => [files.allocate(file(files, "new"), 0, page), fsync(files, "new"), put(files, "new", 0, text)];
    expect(statesAfter(work, "new")).toEqual(["(0*4096)", "(n*1024)(0*3072)"]);
  });

  it("a truncation does not write the data that stays, and what it cut off never returns", () => {
    const work: Work = (files) => {
      put(files, "table", 0, "n");
      put(files, "table", 2 * page, "x");
      files.truncate(file(files, "table"), page);
      files.truncate(file(files, "table"), 3 * page);
      syncFolder(files);
    };
    expect(statesAfter(work, "table")).toEqual(["(o*4096)(0*8192)", "n(o*4095)(0*8192)"]);
  });

  it("names are durable after 5 s, and data after 35 s", () => {
    const states = (cutMs: number, options: Options = {}) =>
      statesAfter((files) => put(files, "new", 0, "n"), "new", { cutMs, ...options });
    const all = ["", "-", "n"];
    expect([4_999, 5_000, 34_999, 35_000].map((ms) => states(ms))).toEqual([all, ["", "n"], ["", "n"], ["n"]]);
    expect(states(600_000, { diskModel: "strict" }).slice(0, 2)).toEqual(["", "-"]);
  });

  it("a sync does not cover what is written while it waits", () => {
    const work: Work = (files) => {
      put(files, "a", 0, "1");
      const { finish } = files.beginSync(file(files, "a"));
      file(files, "new");
      finish();
    };
    expect(statesAfter(work, "a new")).toEqual(["1 ", "1 -"]);
  });

  it("a file without a name has its data when it is linked after a sync", () => {
    const work: Work = (files) => {
      const entry = files.createUnnamed("/data", 0o600);
      files.write(entry, 0, Buffer.from("n"));
      files.sync(entry);
      files.link(entry, "/data/new");
    };
    expect(statesAfter(work, "new")).toEqual(["-", "n"]);
  });
});

it.each(["ext4", "strict"] as const)("under %s, a large directory keeps a prefix of its changes", (diskModel) => {
  const work: Work = (files) => {
    for (let i = 0; i < 50; i++) file(files, `f${i}`);
    syncFolder(files);
    files.remove("/data/f0");
    files.move("/data/f49", "/tmp");
    file(files, "new");
  };
  expect(statesAfter(work, "f0 f1 f49 new", { diskModel })).toEqual(["   -", "-   -", "-  - ", "-  - -"]);
});

it("a preference for tears makes a header without its whole page common, and allows no new state", () => {
  const write = (at: number, bytes: string) => ({ at, bytes, oldSize: page, ms: 0 });
  const changes = [write(512, "p".repeat(1_536)), write(0, "h"), write(512, "q")];
  const statesWith = (prefersTears: boolean) =>
    Array.from({ length: 6_000 }, (_, seed) => {
      const bytes = Buffer.alloc(2_048, "o");
      const { entries } = remainsOf(changes, (i) => finish(mix(mix(7, seed), i)), false, { prefersTears });
      for (const entry of entries as typeof changes) bytes.write(entry.bytes, entry.at);
      return shown(bytes);
    });
  const [usual, preferred] = [statesWith(false), statesWith(true)];
  const countTorn = (states: string[]) => states.filter((state) => /^h.*q.*o/.test(state)).length;
  expect(countTorn(preferred)).toBeGreaterThan(3 * countTorn(usual));
  expect([...new Set(preferred)].filter((state) => !usual.includes(state))).toEqual([]);
});
