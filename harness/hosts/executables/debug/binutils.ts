/** Reads debug information and demangles names, with addr2line and c++filt of GNU binutils. */

import { spawn, spawnSync } from "node:child_process";
import { closeSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { openPipes, readPipe } from "../../common/named-pipes.ts";
import { printing } from "../../machine/printing.ts";
import type { Contents } from "../../syscalls/files/read-only-file.ts";

/** The message says which program is missing or has failed. */
export class BinutilsError extends Error {}

/** One function at an address, which may be inlined into the next. */
export interface SourceFrame {
  readonly name: string;
  /** As the compiler has recorded it. Empty if it is unknown, and `line` is then 0. */
  readonly file: string;
  readonly line: number;
}

/** A request must fit into its pipe, because the response is read only afterwards. */
const addressesPerRequest = 200;
/** Ends each request. No file has code there. */
const endAddress = "ffffffffffffffff";
const endOfResponse = /(?:^|\n)0xf{8,16}\n.*\n.*\n$/;
/** Each holds the debug information of its file in memory. */
const maxReaders = 4;
/** A run replaces the environment. */
const env = { PATH: process.env["PATH"], LC_ALL: "C" };

/** @throws BinutilsError */
export function demangle(symbols: readonly string[]): readonly string[] {
  if (!symbols.some((symbol) => /^_[ZR]/.test(symbol))) return symbols;
  const input = `${symbols.join("\n")}\n`;
  const { error, status, stdout, stderr } = spawnSync("c++filt", { input, env, encoding: "utf8", maxBuffer: 2 ** 29 });
  printing.onProgress();
  if (status === 0) return stdout.split("\n").slice(0, -1);
  if ((error as NodeJS.ErrnoException | undefined)?.code === "ENOENT") throw new BinutilsError("c++filt is not installed");
  throw new BinutilsError(`c++filt has failed (${error?.message ?? stderr.trim().split("\n")[0]})`);
}

/** @throws BinutilsError */
function openPipesOrFail(): ReturnType<typeof openPipes> {
  try {
    return openPipes();
  } catch (error) {
    throw new BinutilsError(`the pipes to addr2line cannot be made (${(error as Error).message})`);
  }
}

/** A running addr2line. It takes seconds to load a large program, and a report needs thousands of stacks. It ends with its input. */
class Reader {
  private readonly requests: number;
  private readonly responses: number;
  private readonly buffer = Buffer.allocUnsafe(1 << 16);

  /** Returns when the file has been opened. @throws BinutilsError */
  constructor(path: string) {
    const [requests, responses] = openPipesOrFail();
    [this.requests, this.responses] = [requests.writes, responses.reads];
    const args = ["--addresses", "--functions", "--inlines", "--demangle", "--exe", path];
    const child = spawn("addr2line", args, { env, stdio: [requests.reads, responses.writes, "ignore"] });
    child.on("error", () => {}).unref();
    closeSync(requests.reads);
    closeSync(responses.writes);
    try {
      if (child.pid === undefined) throw new BinutilsError("addr2line is not installed");
      this.linesFor([]);
    } catch (error) {
      this.close();
      throw error;
    }
  }

  /** @throws BinutilsError */
  linesFor(addresses: readonly number[]): string[] {
    const failure = "addr2line has failed to read the program";
    try {
      writeFileSync(this.requests, [...addresses.map((address) => address.toString(16)), endAddress, ""].join("\n"));
    } catch {
      throw new BinutilsError(failure);
    }
    const parts: Buffer[] = [];
    for (let tail = ""; !endOfResponse.test(tail);) {
      const length = readPipe(this.responses, this.buffer);
      if (length === 0) throw new BinutilsError(failure);
      parts.push(Buffer.from(this.buffer.subarray(0, length)));
      tail = (tail + this.buffer.toString("latin1", 0, length)).slice(-4_096);
    }
    printing.onProgress();
    return Buffer.concat(parts).toString().split("\n").slice(0, -4);
  }

  close(): void {
    closeSync(this.requests);
    closeSync(this.responses);
  }
}

/** The one that was used last comes last. */
const readers = new Map<Contents, Reader>();

function withRealFile<T>(contents: Contents, use: (path: string) => T): T {
  if (contents.realPath !== undefined) return use(contents.realPath);
  const folder = mkdtempSync(join(tmpdir(), "seedquake-"));
  try {
    writeFileSync(join(folder, "program"), contents.readAt(0, contents.size));
    return use(join(folder, "program"));
  } finally {
    rmSync(folder, { recursive: true });
  }
}

function parseFrames(lines: readonly string[]): SourceFrame[][] {
  const found: SourceFrame[][] = [];
  for (let i = 0; i < lines.length; i++) {
    const name = lines[i]!;
    if (/^0x[0-9a-f]+$/.test(name)) {
      found.push([]);
      continue;
    }
    const [, file = "", line = 0] = /^(.+):([1-9]\d*)(?: \(discriminator \d+\))?$/.exec(lines[++i] ?? "") ?? [];
    found.at(-1)?.push({ name, file, line: Number(line) });
  }
  return found;
}

function keep(contents: Contents, reader: Reader): void {
  readers.set(contents, reader);
  if (readers.size <= maxReaders) return;
  const [oldest, itsReader] = [...readers][0]!;
  readers.delete(oldest);
  itsReader.close();
}

/** For each address of the file, the functions there, the innermost first. @throws BinutilsError */
export function sourceFramesAt(contents: Contents, addresses: readonly number[]): SourceFrame[][] {
  const kept = readers.get(contents);
  const reader = kept ?? withRealFile(contents, (path) => new Reader(path));
  readers.delete(contents);
  const found: SourceFrame[][] = [];
  try {
    for (let from = 0; from < addresses.length; from += addressesPerRequest)
      found.push(...parseFrames(reader.linesFor(addresses.slice(from, from + addressesPerRequest))));
  } catch (error) {
    reader.close();
    // One that was idle may have been killed meanwhile.
    if (kept !== undefined) return sourceFramesAt(contents, addresses);
    throw error;
  }
  // A pass over the whole program is made only once, and leaves all of its debug information in memory.
  if (addresses.length > addressesPerRequest) reader.close();
  else keep(contents, reader);
  if (found.length !== addresses.length) throw new BinutilsError("the output of addr2line is incomplete");
  return found;
}
