/** node:fs on the simulated disk does what it does on a real one. */

import { once } from "node:events";
import type nodeFs from "node:fs";
import { Readable } from "node:stream";
import { text } from "node:stream/consumers";
import { describe, expect, it } from "vitest";
import { host } from "../testing/hosted.ts";
import { codeOf, expectAsInNode, hostedResult } from "../testing/twin.ts";

type Fs = typeof nodeFs;

const probes: Readonly<Record<string, (fs: Fs, at: string) => unknown>> = {
  "a rotated empty file is not its successor"(fs, at) {
    fs.closeSync(fs.openSync(`${at}/log`, "a"));
    fs.renameSync(`${at}/log`, `${at}/log.1`);
    fs.appendFileSync(`${at}/log`, "new");
    return fs.readFileSync(`${at}/log.1`, "utf8");
  },
  "a renamed empty directory is not its successor"(fs, at) {
    fs.mkdirSync(`${at}/a`);
    fs.renameSync(`${at}/a`, `${at}/b`);
    fs.mkdirSync(`${at}/a`);
    fs.writeFileSync(`${at}/a/x`, "");
    return fs.readdirSync(`${at}/b`);
  },
  async "the classes of streams, also called as graceful-fs calls them"(fs, at) {
    const out = Reflect.construct(fs.WriteStream, [`${at}/a`]) as nodeFs.WriteStream;
    await once(out.end("abc"), "close");
    const input = Object.create(fs.ReadStream.prototype) as nodeFs.ReadStream;
    Reflect.apply(fs.ReadStream, input, [`${at}/a`]);
    return [await text(input), out instanceof fs.WriteStream];
  },
  "a lock directory has an age, which can be set"(fs, at) {
    fs.mkdirSync(`${at}/lock`);
    const isNew = Math.abs(Date.now() - fs.statSync(`${at}/lock`).mtimeMs) < 3_600_000;
    fs.utimesSync(`${at}/lock`, 5, new Date(7_000));
    fs.writeFileSync(`${at}/a`, "x");
    fs.utimesSync(`${at}/a`, 5, 9);
    return [isNew, fs.statSync(`${at}/lock`).mtimeMs, String(fs.statSync(`${at}/a`, { bigint: true }).mtimeNs)];
  },
  async "a handle reads on from its position, and may be closed twice"({ promises }, at) {
    await promises.writeFile(`${at}/a`, Readable.from(["ab", "cd"]));
    const file = await promises.open(`${at}/a`);
    await file.read(Buffer.alloc(1), 0, 1, null);
    const rest = await file.readFile("utf8");
    const behind = await file.read(Buffer.alloc(1), 0, 1, 1_000);
    await file.close();
    return [rest, behind.bytesRead, await codeOf(() => file.close()), await codeOf(() => file.sync()), file.fd];
  },
  async "a stream closes the handle that it reads"({ promises }, at) {
    await promises.writeFile(`${at}/a`, "abc");
    const file = await promises.open(`${at}/a`);
    const stream = file.createReadStream();
    const [read] = await Promise.all([text(stream), once(stream, "close")]);
    return [read, await codeOf(() => file.close())];
  },
  async "short forms of read and close"(fs, at) {
    fs.writeFileSync(`${at}/a`, "abc");
    const fd = fs.openSync(`${at}/a`, "r");
    const read = await new Promise((resolve) => fs.read(fd, (_, count, buffer) => resolve([count, buffer.byteLength])));
    fs.close(fd);
    return read;
  },
  async "trees are copied, and links resolved"(fs, at) {
    fs.mkdirSync(`${at}/a/b`, { recursive: true });
    fs.writeFileSync(`${at}/a/b/c`, "x");
    await fs.promises.cp(`${at}/a`, `${at}/copy`, { recursive: true });
    fs.symlinkSync("copy/b", `${at}/link`);
    fs.chmodSync(`${at}/link`, 0o700);
    return [fs.statSync(`${at}/copy/b`).mode & 0o777, fs.realpathSync(`${at}/link/c`), fs.readFileSync(`${at}/link/c`, "utf8")];
  },
  "mistakes have the codes of Linux"(fs, at) {
    fs.mkdirSync(`${at}/d`);
    const fd = fs.openSync(`${at}/f`, "w");
    const errors = [
      () => fs.readSync(fd, Buffer.alloc(1)),
      () => fs.renameSync(`${at}/d`, `${at}/f`),
      () => fs.renameSync(`${at}/d`, `${at}/d/e`),
      () => fs.lstatSync(`${at}/none`, { throwIfNoEntry: false }),
      () => fs.promises.readFile(`${at}/d`),
      () => fs.promises.readFile(`${at}/new`, { flag: "a+" }),
      () => fs.promises.writeFile(`${at}/f`, "", { flag: "wx" }),
      () => fs.promises.writeFile(`${at}/f`, "", { signal: AbortSignal.abort() }),
      () => fs.closeSync(fd),
    ];
    return Promise.all(errors.map(codeOf));
  },
};

describe("as in Node", () => {
  it.each(Object.entries(probes))("%s", (_, probe) => expectAsInNode(({ require }, at) => probe(require<Fs>("node:fs"), at)));
});

/** The different results of 40 seeds. */
async function outcomes(work: (fs: Fs) => unknown): Promise<unknown[]> {
  const all = new Set<string>();
  for (let seed = 1; seed <= 40; seed++) all.add(await hostedResult(({ require }) => work(require<Fs>("node:fs")), seed));
  return [...all].sort().map((one) => JSON.parse(one) as unknown);
}

describe("writeFile is several system calls", () => {
  it("so a reader may find the file empty", async () => {
    const seen = await outcomes(({ promises, writeFileSync }) => {
      writeFileSync("a", "old");
      void promises.writeFile("a", "new");
      return promises.readFile("a", "utf8");
    });
    expect(seen).toEqual(["", "new", "old"]);
  });

  it("so two writers may leave a mixture", async () => {
    const seen = await outcomes(async ({ promises }) => {
      await Promise.all([promises.writeFile("a", "long"), promises.writeFile("a", "X")]);
      return promises.readFile("a", "utf8");
    });
    expect(seen).toEqual(["X", "Xong", "long"]);
  });
});

it("prints what a logger writes to the descriptor of the standard output", async () => {
  const { lines } = await host({ app: ({ require }) => require<Fs>("node:fs").writeSync(1, "hello\n") }, 10);
  expect(lines("app")).toEqual(["hello"]);
});

it("syncs every write to a file that was opened for that", async () => {
  const { cluster } = await host({ app: ({ require }) => require<Fs>("node:fs").writeFileSync("a", "x", { flag: "as" }) }, 10);
  expect(cluster.trace.flatMap((one) => (one.kind === "fact" ? [one.name] : []))).toEqual([
    "writes a",
    "syncs a",
    "exits with code 0",
  ]);
});
