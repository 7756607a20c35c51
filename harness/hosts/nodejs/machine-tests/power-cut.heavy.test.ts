/** What disks and clocks do to programs: each fault misleads a careless one, and not a careful one. */

import type fs from "node:fs";
import { describe, expect, it } from "vitest";
import type { Cluster } from "../../../sim/cluster.ts";
import type { DiskFault } from "../../../sim/model/fault-target.ts";
import { type Around, host, type Main } from "../testing/hosted.ts";

const ms = 1_000;
const path = "/data/file";

/** Saves `first` for good, and calls `then` after 50 ms. A later process prints the file. */
const saving =
  (first: string, then: (files: typeof fs, fd: number, around: Around) => unknown): Main =>
  (around) => {
    const files = around.require<typeof fs>("node:fs");
    if (files.existsSync(path)) return around.console.log(files.readFileSync(path, "latin1"));
    const fd = files.openSync(path, "w+");
    files.writeSync(fd, first);
    files.fsyncSync(fd);
    files.fsyncSync(files.openSync("/data", "r"));
    return around.setTimeout(() => then(files, fd, around), 50);
  };

async function afterCut(server: Main, defect?: DiskFault, seed = 1): Promise<string[]> {
  const during = (cluster: Cluster): void => {
    if (defect !== undefined) cluster.at(10 * ms, () => cluster.addDiskFault("disk", "server", defect));
    cluster.at(500 * ms, () => cluster.crash("cut", "server"));
    cluster.at(510 * ms, () => cluster.restart("cut", "server"));
  };
  return (await host({ server }, 600, during, seed)).lines("server");
}

async function remains(server: Main): Promise<string[]> {
  const found: string[] = [];
  for (let seed = 1; seed <= 40; seed++) found.push(...(await afterCut(server, undefined, seed)));
  return found;
}

function codeOf(work: () => unknown): unknown {
  try {
    work();
    return "ok";
  } catch (error) {
    return (error as NodeJS.ErrnoException).code;
  }
}

describe("a power cut", () => {
  it("leaves nothing, all, a prefix or zeroes of an append, and what was synced before it", async () => {
    const found = await remains(saving("synced", (files, fd) => files.writeSync(fd, "a record")));
    expect(found.every((text) => text.startsWith("synced"))).toBe(true);
    expect(found).toEqual(expect.arrayContaining(["synced", "synceda record", `synced${"\0".repeat(8)}`]));
    expect(found.some((text) => /^synceda[ a-z]{0,6}$/.test(text))).toBe(true);
  });

  it("tears an overwrite only between sectors, and leaves the bytes around it", async () => {
    const found = await remains(saving("o".repeat(4_096), (files, fd) => files.writeSync(fd, "n".repeat(2_000), 100)));
    const sectors = /^o{100}(o{412}|n{412})(o{512}|n{512}){3}(o{52}|n{52})o{1996}$/;
    expect(found.filter((text) => !sectors.test(text))).toEqual([]);
    expect(new Set(found).size).toBeGreaterThan(3);
  });
});

describe("a full disk", () => {
  it("writes short, allows overwriting and unlinking, and empties a file that is saved in place", async () => {
    const server = saving("x".repeat(4_000), (files, fd, { console }) => {
      console.log(
        files.writeSync(fd, "y".repeat(200)),
        codeOf(() => files.writeSync(fd, "y")),
        files.writeSync(fd, "zz", 0),
      );
      console.log(
        codeOf(() => files.writeFileSync(`${path}.new`, "new")),
        files.statSync(path).size,
      );
      console.log(codeOf(() => files.unlinkSync(`${path}.new`)));
      console.log(
        codeOf(() => files.writeFileSync(path, "new")),
        files.statSync(path).size,
      );
    });
    expect((await afterCut(server, { kind: "full" })).slice(0, 4)).toEqual(["96 ENOSPC 2", "ENOSPC 4096", "ok", "ENOSPC 0"]);
  });
});

describe("an fsync", () => {
  it("that is slow stops only its caller, and does not cover what is written meanwhile", async () => {
    const server = saving("", (files, fd, { console, setTimeout }) => {
      files.writeSync(fd, "before");
      files.fsync(fd, () => console.log("synced"));
      setTimeout(() => console.log(files.writeSync(fd, " meanwhile")), 20);
    });
    const found = new Set<string>();
    for (let seed = 1; seed <= 10; seed++) found.add((await afterCut(server, { kind: "slow", extraUs: 100 * ms }, seed)).join());
    expect([...found].every((one) => one.startsWith("10,synced,before"))).toBe(true);
    expect(found).toContain("10,synced,before");
  });

  it("that fails loses its data, although the next one succeeds and the data can still be read", async () => {
    const server = saving("old", (files, fd, { console }) => {
      files.writeSync(fd, "new", 0);
      console.log(
        codeOf(() => files.fsyncSync(fd)),
        codeOf(() => files.fsyncSync(fd)),
        files.readFileSync(path, "utf8"),
      );
    });
    expect(await afterCut(server, { kind: "unsyncable" })).toEqual(["EIO ok new", "old"]);
  });
});

it("node:fs/promises writes a large file in pieces", async () => {
  const server = saving("", async (files, _fd, { console }) => {
    await Promise.all(["a", "b"].map((letter) => files.promises.appendFile("/data/log", letter.repeat(2e6))));
    console.log(/ab+a|ba+b/.test(files.readFileSync("/data/log", "latin1")));
  });
  expect((await host({ server }, 100)).lines("server")).toEqual(["true"]);
});

it("the wall clock can jump between two readings in one handler, and the stopwatch cannot", async () => {
  const server: Main = ({ Date: clock, performance, console, setInterval }) =>
    setInterval(() => console.log(clock.now() - clock.now(), performance.now() - performance.now()), 10);
  const { lines } = await host({ server }, 300, (cluster) => cluster.jumpClock("jump", "server", -5_000 * ms, "readings"));
  expect(lines("server").filter((line) => line !== "0 0")).toEqual(["5000 0"]);
});
