/** The same random file calls go to the simulated file system and to the WASI runtime of Node.js, on a real folder. */

import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { WASI } from "node:wasi";
import seedrandom from "seedrandom";
import { expect, test } from "vitest";
import { Files } from "../../machine/disk/files.ts";
import { makeImage } from "../../machine/disk/image.ts";
import { memoryDisk } from "../../machine/disk/memory-disk.ts";
import { FileTable } from "../file-table.ts";
import type { LinearMemory } from "../webassembly.ts";
import { Memory } from "./abi.ts";
import { type CallFileSystem, fileCalls } from "./file-calls.ts";

type Calls = Record<string, (...args: (number | bigint)[]) => number>;
const { Memory: WasmMemory } = Reflect.get(globalThis, "WebAssembly") as { Memory: new (size: object) => LinearMemory };

function simulated(memory: LinearMemory): Calls {
  const fileSystem = new FileTable(new Files(memoryDisk(), "/", () => 0, makeImage([])));
  const call = ((method: keyof FileTable, ...args: unknown[]) => {
    // Through JSON, as between the threads.
    const copies = args.map((arg) => (Buffer.isBuffer(arg) ? arg : JSON.parse(JSON.stringify(arg))));
    return Reflect.apply(fileSystem[method], fileSystem, copies);
  }) as CallFileSystem;
  return fileCalls(new Memory(() => memory), call, () => 0) as Calls;
}

function real(memory: LinearMemory, folder: string): Calls {
  const wasi = new WASI({ version: "preview1", preopens: { "/": folder } });
  wasi.initialize({ exports: { memory } });
  return wasi.wasiImport;
}

const [result, vectors, firstPath, secondPath, data] = [0, 100, 200, 300, 1_000];
const paths = ["a", "b", "c", "d", "d/a", "d/b", "d/e", "d/e/a", "a/b"];
const [readRight, writeRight] = [1n << 1n, 1n << 6n];
/** Seek, sync, tell, and both calls on the status of a descriptor. */
const otherRights = (1n << 2n) | (1n << 4n) | (1n << 5n) | (1n << 21n);
const resizeRight = 1n << 22n;

/** Makes random calls, and returns a line for each with all that it returned. Descriptors are named by their order. */
function exercise(seed: number, calls: Calls, memory: LinearMemory): string[] {
  const random = seedrandom(String(seed));
  const below = (bound: number) => Math.floor(random() * bound);
  const bytes = Buffer.from(memory.buffer);
  const path = (address: number): [number, number, number] => [3, address, bytes.write(paths[below(paths.length)]!, address)];
  const u32 = (address: number) => bytes.readUInt32LE(address);
  const status = () => (bytes[result + 16] === 4 ? `file of ${u32(result + 32)} bytes` : `type ${bytes[result + 16]}`);
  const files: { fd: number; reads: boolean; writes: boolean }[] = [];
  const twoBuffers = () => {
    const lengths = [1 + below(20), below(20)];
    for (const [i, length] of [data, lengths[0]!, data + lengths[0]!, lengths[1]!].entries())
      bytes.writeUInt32LE(length, vectors + 4 * i);
    for (let i = 0; i < 40; i++) bytes[data + i] = below(256);
    return [vectors, 2];
  };
  const lines: string[] = [];
  const call = (name: string, args: (number | bigint)[], outcome: () => unknown = () => "") => {
    const errno = calls[name]!(...args);
    const shownPaths = [firstPath, secondPath].flatMap((at) =>
      args.includes(at) ? bytes.toString("utf8", at, at + Number(args[args.indexOf(at) + 1])) : [],
    );
    lines.push(`${name} ${shownPaths.join(" ")}: ${errno === 0 ? outcome() : `errno ${errno}`}`);
  };
  const dataRead = () => bytes.toString("hex", data, data + u32(result));
  const list = (fd: number) => {
    const names: string[] = [];
    for (let at = data; at < data + u32(result); at += 24 + u32(at + 16))
      names.push(`${bytes.toString("utf8", at + 24, at + 24 + u32(at + 16))}:${bytes[at + 20]}`);
    calls["fd_close"]!(fd);
    // Node.js leaves out "." and "..", which WASI allows.
    return names.filter((name) => !name.startsWith(".")).sort();
  };

  const onPaths = [
    () => {
      const [reads, writes] = [
        [true, false],
        [false, true],
        [true, true],
      ][below(3)] as [boolean, boolean];
      const how = writes ? [0, 1, 1, 1 | 4, 1 | 8, 8][below(6)]! : 0;
      const rights = otherRights | (reads ? readRight : 0n) | (writes ? writeRight | resizeRight : 0n);
      const [fd, ...name] = path(firstPath);
      call("path_open", [fd, 1, ...name, how, rights, 0n, writes && below(4) === 0 ? 1 : 0, result], () => {
        const opened = u32(result);
        calls["fd_filestat_get"]!(opened, result);
        if (bytes[result + 16] === 4) files.push({ fd: opened, reads, writes });
        else calls["fd_close"]!(opened);
        return status();
      });
    },
    () => {
      const [fd, ...name] = path(firstPath);
      call("path_open", [fd, 1, ...name, 2, 1n << 14n, 0n, 0, result], () => {
        const opened = u32(result);
        call("fd_readdir", [opened, data, 4_000, 0n, result], () => list(opened));
      });
    },
    () => call("path_filestat_get", [3, 0, ...path(firstPath).slice(1), result], status),
    () => call("path_create_directory", path(firstPath)),
    () => call("path_remove_directory", path(firstPath)),
    () => call("path_unlink_file", path(firstPath)),
    () => call("path_rename", [...path(firstPath), ...path(secondPath)]),
    () => call("path_link", [3, 0, ...path(firstPath).slice(1), ...path(secondPath)]),
    () => call("path_readlink", [...path(firstPath), data, 100, result], dataRead),
  ];
  // Runtimes differ in the error for a descriptor without the right to read or write, so those calls are left out.
  const onFiles: ((file: (typeof files)[number]) => unknown)[] = [
    ({ fd, reads }) => reads && call("fd_read", [fd, ...twoBuffers(), result], dataRead),
    ({ fd, reads }) => reads && call("fd_pread", [fd, ...twoBuffers(), BigInt(below(60)), result], dataRead),
    ({ fd, writes }) => writes && call("fd_write", [fd, ...twoBuffers(), result], () => u32(result)),
    ({ fd, writes }) => writes && call("fd_pwrite", [fd, ...twoBuffers(), BigInt(below(60)), result], () => u32(result)),
    ({ fd, writes }) => writes && call("fd_filestat_set_size", [fd, BigInt(below(60))]),
    ({ fd }) => call("fd_seek", [fd, BigInt(below(50) - 20), below(3), result], () => u32(result)),
    ({ fd }) => call("fd_tell", [fd, result], () => u32(result)),
    ({ fd }) => call("fd_filestat_get", [fd, result], status),
    (file) => {
      files.splice(files.indexOf(file), 1);
      call("fd_close", [file.fd]);
      call("fd_tell", [file.fd, result]);
    },
  ];
  for (let step = 0; step < 300; step++) {
    if (files.length > 0 && below(2) === 0) onFiles[below(onFiles.length)]!(files[below(files.length)]!);
    else onPaths[below(3) === 0 ? 0 : below(onPaths.length)]!();
  }
  for (const { fd } of files) calls["fd_close"]!(fd);
  return lines;
}

test.skipIf(process.platform !== "linux")("random file calls give the same results as in the WASI runtime of Node.js", () => {
  const seen = new Set<string>();
  for (let seed = 1; seed <= 40; seed++) {
    const folder = mkdtempSync(join(tmpdir(), "seedquake-wasi-"));
    const [one, other] = [new WasmMemory({ initial: 1 }), new WasmMemory({ initial: 1 })];
    try {
      const expected = exercise(seed, real(one, folder), one);
      expect(exercise(seed, simulated(other), other), `seed ${seed}`).toEqual(expected);
      for (const line of expected) seen.add(/errno \d+/.exec(line)?.[0] ?? line.split(" ")[0]!);
    } finally {
      rmSync(folder, { recursive: true });
    }
  }
  // Every call has succeeded, and these errors have occurred: EBADF, EEXIST, EINVAL, EISDIR, ENOENT, ENOTDIR and ENOTEMPTY.
  const errors = [8, 20, 28, 31, 44, 54, 55].map((errno) => `errno ${errno}`);
  expect([...seen]).toEqual(
    expect.arrayContaining([...errors, "path_rename", "path_link", "fd_readdir", "fd_pread", "fd_write"]),
  );
});
