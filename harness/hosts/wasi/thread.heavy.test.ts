/** Guest threads with tiny modules that are assembled here, so that no compiler is needed. */

import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, describe, expect, it } from "vitest";
import type { Report } from "./messages.ts";
import { findModuleProblem } from "./module.ts";
import { exchangeWith } from "./thread.ts";

const folder = mkdtempSync(join(tmpdir(), "seedquake-wasi-"));
afterAll(() => rmSync(folder, { recursive: true }));

const leb = (n: number): number[] => (n < 64 ? [n] : [(n & 127) | 128, ...leb(n >>> 7)]);
const sized = (bytes: number[]) => [...leb(bytes.length), ...bytes];
const name = (text: string) => sized([...Buffer.from(text)]);
const list = (items: number[][]) => [items.length, ...items.flat()];
const i32 = (n: number) => [0x41, ...leb(n)];
/** Calls an import with these arguments, and drops its result. */
const call = (index: number, ...args: number[]) => [...args.flatMap(i32), 0x10, index, 0x1a];
const forever = (...body: number[]) => [0x03, 0x40, ...body, 0x0c, 0, 0x0b];
const store = (address: number, value: number[]) => [...i32(address), ...value, 0x36, 0, 0];
const load = (address: number) => [...i32(address), 0x28, 0, 0];

/** A module with one function, called "work". Each import has that many i32 parameters. */
function assemble(imports: [module: string, name: string, parameters: number][], code: number[], entry = "_start"): Buffer {
  const own = imports.length;
  const types = [...imports.map(([, , count]) => [0x60, ...list(Array(count).fill([0x7f])), 1, 0x7f]), [0x60, 0, 0]];
  const sections: [number, number[]][] = [
    [1, list(types)],
    [2, list(imports.map(([from, field], i) => [...name(from), ...name(field), 0, i]))],
    [3, [1, own]],
    [5, [1, 0, 20]],
    [
      7,
      list([
        [...name(entry), 0, own],
        [...name("memory"), 2, 0],
      ]),
    ],
    [10, list([sized([0, ...code, 0x0b])])],
    [0, [...name("name"), 1, ...sized(list([[own, ...name("work")]]))]],
  ];
  return Buffer.from([0, 0x61, 0x73, 0x6d, 1, 0, 0, 0, ...sections.flatMap(([id, body]) => [id, ...sized(body)])]);
}

const wasi = "wasi_snapshot_preview1";
const clocks = { monotonicUs: 0, wallUs: 0 };
const patience = 600_000;
let count = 0;

function start(module: Buffer, timeoutMs = patience): Report {
  const file = join(folder, `${++count}.wasm`);
  writeFileSync(file, module);
  return exchangeWith(
    0,
    { kind: "start", delayEpoch: 0, file, isRestartable: false, args: [], env: [], seed: "1", clocks },
    timeoutMs,
  );
}

const resume = (input: string, signal?: number) =>
  exchangeWith(0, { kind: "resume", delayEpoch: 0, clocks, input, signal }, patience);

/** Copies its standard input to its standard output. The iovec is at 0, and the number of bytes at 8. */
const cat = assemble(
  [
    [wasi, "fd_read", 4],
    [wasi, "fd_write", 4],
  ],
  [
    ...store(0, i32(16)),
    ...forever(...store(4, i32(1_000_000)), ...call(0, 0, 0, 1, 8), ...store(4, load(8)), ...call(1, 1, 0, 1, 8)),
  ],
);

describe("a guest thread", () => {
  it("blocks in a read, and reports complete lines of any length", () => {
    expect(start(cat).state.kind).toBe("wait");
    expect(resume("one\ntw").lines).toEqual([[1, "one"]]);
    const long = "é".repeat(400_000);
    expect(resume(`o\n${long}\n`).lines).toEqual([
      [1, "two"],
      [1, long],
    ]);
  });

  it("discards a waiting process when the next one starts", () => {
    start(cat);
    resume("left over");
    start(cat);
    expect(resume("new\n").lines).toEqual([[1, "new"]]);
  });

  it("resets the memory of a restartable module", () => {
    // Exits with the sum of two words, one of which is in a page that it adds. Each process leaves both at 1.
    const [first, added] = [100, 20 * 65_536];
    const grow = [...i32(1), 0x40, 0, 0x1a];
    const code = [...grow, ...load(first), ...load(added), 0x6a, ...store(first, i32(1)), ...store(added, i32(1)), 0x10, 0, 0x1a];
    const file = join(folder, "restartable.wasm");
    writeFileSync(file, assemble([[wasi, "proc_exit", 1]], code));
    const run = () =>
      exchangeWith(0, { kind: "start", delayEpoch: 0, file, isRestartable: true, args: [], env: [], seed: "1", clocks }, patience)
        .state;
    expect([run(), run()]).toEqual(Array(2).fill({ kind: "exit", code: 0 }));
  });

  it("ends a process that does not handle a signal", () => {
    start(cat);
    expect(resume("", 15).state).toEqual({ kind: "signal" });
  });

  it("names the function of a trap", () => {
    expect(start(assemble([], [0x00])).state).toEqual({ kind: "trap", message: "unreachable", functionName: "work" });
  });

  it.each([
    ["wasi", "thread-spawn", "starts a thread"],
    [wasi, "sock_accept", "uses a socket"],
    ["env", "call_home", "needs the import env.call_home"],
  ])("refuses %s.%s only when it is called", (from, field, reason) => {
    expect(start(assemble([[from, field, 1]], [])).state).toEqual({ kind: "exit", code: 0 });
    expect(start(assemble([[from, field, 1]], call(0, 1))).state).toEqual({
      kind: "unsupported",
      reason: expect.stringContaining(reason),
    });
  });

  it("refuses more memory than the limit, and endless recursion", () => {
    const grows = assemble([[wasi, "random_get", 2]], [...i32(9_000), 0x40, 0, 0x1a, ...call(0, 0, 4)]);
    expect(start(grows).state).toMatchObject({ reason: expect.stringContaining("512 MiB of memory") });
    expect(start(assemble([], [0x10, 0])).state).toMatchObject({ reason: expect.stringContaining("of stack") });
  });

  it("is replaced when a loop never yields", () => {
    start(cat);
    expect(start(assemble([], forever()), 200).state.kind).toBe("hang");
    expect(start(cat).state.kind).toBe("wait");
  });
});

it("a file that cannot be a process is refused with advice", () => {
  expect(findModuleProblem(cat)).toBeUndefined();
  expect(findModuleProblem(Buffer.from("#!/bin/sh\n"))).toContain("found a file of another kind");
  expect(findModuleProblem(Buffer.from([0, 0x61, 0x73, 0x6d, 13, 0, 1, 0]))).toContain("found a component");
  expect(findModuleProblem(cat.subarray(0, 40))).toContain("cannot compile this module");
  expect(findModuleProblem(assemble([], [], "_initialize"))).toContain("not as a library");
  expect(findModuleProblem(assemble([["gojs", "debug", 1]], [], "run"))).toContain("instead of GOOS=js");
});
