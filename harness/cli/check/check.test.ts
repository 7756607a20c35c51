/** Histories as Maelstrom and other recorders write them, and output that cannot be written. On the built dist/. */

import { spawnSync } from "node:child_process";
import { existsSync, mkdtempSync, openSync, readdirSync, readlinkSync, rmSync, symlinkSync } from "node:fs";
import { tmpdir } from "node:os";
import { basename, join } from "node:path";
import { afterAll, describe, expect, it } from "vitest";
import { command, type } from "../../dev/testing/command.ts";
import { writeFiles } from "../../hosts/nodejs/testing/project.ts";
import { orElse } from "../../text/or-else.ts";

const folder = mkdtempSync(join(tmpdir(), "seedquake-check-"));
afterAll(() => rmSync(folder, { recursive: true }));

type Call = readonly [process: number, f: string, asked: string, answered?: string, outcome?: string];

/** One call after the other. Each event is 10 ms after the previous one. */
function edn(...calls: Call[]): string {
  return calls
    .flatMap(([process, f, asked, output = asked, outcome = "ok"]) => [
      `:process ${process}, :type :invoke, :f :${f}, :value ${asked}`,
      `:process ${process}, :type :${outcome}, :f :${f}, :value ${output}`,
    ])
    .map((event, i) => `{:index ${i}, :time ${i * 10_000_000}, ${event}}\n`)
    .join("");
}

function check(text: string, ...args: string[]) {
  writeFiles(folder, { history: text });
  return type(folder, "check", "history", "--model", ...args);
}
const statusOf = async (text: string, ...args: string[]) => (await check(text, ...args)).status;
const read = (value: string, process = 1): Call => [process, "read", "nil", value];
const laggingSet = edn([0, "add", "7"], read("nil"), read("[]"), read("[7]"));

describe("Maelstrom's workload names", () => {
  it.each([
    ["g-set", laggingSet, edn([0, "add", "7"], [0, "add", "8"], read("[7 8]"), read("[8]"))],
    ["pn-counter", edn([0, "add", "-3"], read("0"), read("-3")), edn([0, "add", "-3"], read("0"))],
    [
      "g-counter",
      edn([0, "add", "3"], read("0"), [1, "read", "nil", "nil", "fail"], read("3", 2)),
      edn([0, "add", "3"], read("4")),
    ],
    ["echo", edn([0, "echo", '"a"', '{:type "echo_ok", :echo "a"}']), edn([0, "echo", '"a"', '{:type "echo_ok", :echo "b"}'])],
    ...(["append", "w"] as const).map((f) => {
      const write: Call = [0, "txn", `[[:${f} 1 5]]`];
      return [
        f === "w" ? "txn-rw-register" : "txn-list-append",
        edn(write, [1, "txn", "[[:r 1 nil]]", `[[:r 1 ${f === "w" ? "5" : "[5]"}]]`]),
        edn(write, [1, "txn", "[[:r 1 nil]]"]),
      ];
    }),
  ])("%s", async (model, valid, invalid) => {
    expect([await statusOf(valid!, model!), await statusOf(invalid!, model!)]).toEqual([0, 1]);
  });

  it("--consistency linearizable rejects a read that lags", async () => {
    expect(await statusOf(laggingSet, "g-set", "--consistency", "linearizable")).toBe(1);
  });

  it("the stable latency runs from the acknowledgement to the start of the last read without the element", async () => {
    expect((await check(laggingSet, "g-set")).out).toContain("stable latency max (ms): 30");
  });

  it("duplicates in a read can be allowed, and a lost element cannot", async () => {
    const twice = edn([0, "broadcast", "7"], read("[7 7]"));
    expect(await check(twice, "broadcast")).toMatchObject({ status: 1, out: expect.stringMatching(/Maelstrom.*at-least-once/) });
    expect(await statusOf(twice, "broadcast", "--consistency", "at-least-once")).toBe(0);
    const lost = edn([0, "broadcast", "7"], [0, "broadcast", "8"], read("[7 7]"));
    expect(await statusOf(lost, "broadcast", "--consistency", "at-least-once")).toBe(1);
  });

  it("an unknown model is not blamed on the level", async () => {
    expect((await check(laggingSet, "txn-rw-registr", "--consistency", "serializable")).err).toMatch(
      /no such model.*txn-rw-register/,
    );
  });

  it("are taken from each path in store/, also through its links", async () => {
    writeFiles(folder, { "store/g-set/1/history.edn": laggingSet, "store/echo/2/history.edn": edn([0, "echo", "1"]) });
    symlinkSync(join(folder, "store/echo/2"), join(folder, "store/latest"), "junction");
    const { status, out } = await type(folder, "check", "store/g-set/1/history.edn", "store/latest/history.edn");
    expect([status, out]).toEqual([0, expect.stringMatching(/operations, g-set.*operation, echo/s)]);
  });
});

it("a keyed cas may be [key from to], also as the first operation", async () => {
  const history = (last: number): string =>
    edn([0, "cas", "[:k nil 1]"], [0, "cas", "[:k [1 2]]"], [0, "read", "[:k nil]", `[:k ${last}]`]);
  expect([await statusOf(history(2), "cas-register"), await statusOf(history(1), "cas-register")]).toEqual([0, 1]);
});

const deep = `${"[".repeat(4_000)}${"]".repeat(4_000)}`;
const event = (value: string, kind = "invoke"): string => `{"process":0,"type":"${kind}","f":"write","value":${value}}`;

it.each([
  ["JSON lines", `${event("1")}\n${event(deep, "ok")}\n`],
  ["JSON", `{"history": [\n${event(deep)}]}`],
  ["CSV", `process,type,f,value\n0,invoke,write,${deep}\n`],
])("deep nesting in %s is refused with its line", async (_, text) => {
  expect(await check(text, "register")).toMatchObject({
    status: 2,
    err: expect.stringMatching(/^history:2: .*at most 500 deep/),
  });
});

it.runIf(process.platform === "linux")("a refused history is closed (only Linux lists the open files)", async () => {
  expect(await statusOf(`${event(deep)}\n`, "register")).toBe(2);
  const openFiles = (): string[] =>
    readdirSync("/proc/self/fd").map((fd) => orElse(() => readlinkSync(`/proc/self/fd/${fd}`), ""));
  await expect.poll(() => openFiles().filter((path) => path.includes(basename(folder)))).toEqual([]);
});

it("brackets in a string are no nesting", async () => {
  expect(await statusOf(`${event(`"${deep}"`)}\n${event(`"${deep}"`, "ok")}\n`, "register")).toBe(3);
});

it.skipIf(!existsSync("/dev/full"))("a full standard output is one line and status 2", () => {
  writeFiles(folder, { history: laggingSet });
  const { status, stderr } = spawnSync(process.execPath, [command, "check", "history", "--model", "g-set"], {
    cwd: folder,
    stdio: ["ignore", openSync("/dev/full", "w"), "pipe"],
    encoding: "utf8",
  });
  expect([status, stderr]).toEqual([2, expect.stringMatching(/^cannot write to standard output: ENOSPC[^\n]*\n$/)]);
});

it("remarks on a read that ended before the aborted write of its value began", async () => {
  const write: Call = [0, "txn", "[[:append 1 5]]", "[[:append 1 5]]", "fail"];
  const reading: Call = [1, "txn", "[[:r 1 nil]]", "[[:r 1 [5]]]"];
  const level = ["list-append", "--consistency", "serializable"];
  expect((await check(edn(reading, write), ...level)).out).toContain("T2 ended before T1 began. The value may be left over");
  expect((await check(edn(reading, write), "list-append")).out).toMatch(/process 1, .* ended before process 0, .* began\./);
  expect((await check(edn(write, reading), ...level)).out).toMatch(/and failed, but T2 read key 1 = \[5\]\.\n(?!.*ended before)/);
});
