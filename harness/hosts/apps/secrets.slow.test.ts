/** Sends a generated secret through every kind of output, and searches the console and all files for any part of it. */

import { createHash } from "node:crypto";
import { readdirSync, readFileSync, rmSync } from "node:fs";
import { join } from "node:path";
import { gunzipSync, inflateRawSync } from "node:zlib";
import { beforeAll, expect, it } from "vitest";
import { maxDataBytes } from "../syscalls/limits.ts";
import { commandProject, reporting } from "./commands/testing/project.ts";

const { folder, write, build, read, check, writeCommands, startWith } = commandProject();

/** Four words that occur nowhere else. The characters between them are those that patterns and quotations change. */
function wordsOf(seed: number): string[] {
  const letters = [...createHash("sha256").update(String(seed)).digest()].map((byte) => "bcdfghjklmnpqrstvwxz"[byte % 20]);
  return [0, 1, 2, 3].map((i) => letters.slice(8 * i, 8 * i + 8).join(""));
}

/** A file's text, and that of the compressed data in it. */
function textsOf(path: string): string[] {
  const text = readFileSync(path, "latin1");
  const unpacked = (text.match(/[\w+/]{200,}/g) ?? []).flatMap((packed) =>
    [gunzipSync, inflateRawSync].flatMap((unpack) => {
      try {
        return unpack(Buffer.from(packed, "base64")).toString();
      } catch {
        return [];
      }
    }),
  );
  return [text, ...unpacked];
}

const client = `{
  async operate(_, { server, signal }) {
    let text = "";
    for await (const bytes of connect({ host: server, port: 7000, signal })) text += bytes;
    if (text.startsWith("error")) throw new Error(text);
    return text;
  },
}`;

/** The mode of leaky.c, the verdict, and what shows that the output has reached the reports. */
const kinds = [
  ["logs", /contract is violated/, "logs in with $DB_PASSWORD"],
  ["exits", /1 as expected/, "cannot log in with $DB_PASSWORD"],
  ["exits-long", /1 as expected/, "exited with code 3"],
  ["never-starts", /never got ready/, "cannot log in with $DB_PASSWORD"],
  ["aborts", /SIGABRT/, "assertion failed: $DB_PASSWORD"],
  ["throws", /contract is violated/, "uncaught KeyError"],
  ["asserts", /assertions is violated/, "valid for $DB_PASSWORD"],
  ["responds", /is violated/, "$DB_PASSWORD"],
  ["refuses", /liveness is violated/, "error $DB_PASSWORD"],
  ["setup", /the setup/, "cannot log in with $DB_PASSWORD"],
] as const;
const gateKinds = ["logs", "exits", "aborts"];

beforeAll(() => build(`gcc -g -w -DLINE=${maxDataBytes} ${import.meta.dirname}/testing/leaky.c -o leaky`));

function runLeaky(mode: string, secret: string, role: object = {}, ...args: string[]) {
  write(".env", `DB_PASSWORD="${secret}"`);
  const setup = mode === "setup" ? { setup: { executable: "./leaky" } } : {};
  const fields = { executable: "./leaky", ports: { client: 7000 }, envFile: "./.env", env: { MODE: mode }, ...setup, ...role };
  write(
    "ids.app.ts",
    'import { connect } from "node:net";',
    'import { defineApp } from "seedquake/app";',
    `export default defineApp({ roles: { ids: ${JSON.stringify(fields).replace(/"(\/.*\/)"\]/, "$1]")} }, ...${client} });`,
  );
  write(
    "ids.yaml",
    "app: ./ids.app.ts",
    "workload: { unique-ids: { operations: 20, within: 3s } }",
    "faults: [{ pause: ids, at: 0ms, for: 300ms }]",
    "strategy: random",
  );
  for (const name of ["reports", "cache"]) rmSync(join(folder, name), { recursive: true, force: true });
  const variables = { SEEDQUAKE_CACHE: join(folder, "cache") };
  return startWith(variables, "run", "ids.yaml", "--runs", "1", "--workers", "1", "--shrink", "none", ...args).ended;
}

function expectNoLeak(words: readonly string[], said: string, shown: string): void {
  const files = readdirSync(folder, { recursive: true, withFileTypes: true }).filter(
    (one) => one.isFile() && one.name !== ".env",
  );
  const texts = files.map(({ parentPath, name }) => [join(parentPath, name), ...textsOf(join(parentPath, name))]);
  const all = [["the console", said], ...texts];
  const leak = new RegExp(`.{0,80}(?:${words.join("|")}).{0,80}`);
  expect(
    all.flatMap((one) =>
      one.flatMap((text) => (words.some((word) => text.includes(word)) ? `${one[0]}: ${leak.exec(text)}` : [])),
    ),
  ).toEqual([]);
  expect(
    all.flat().some((text) => text.includes(shown)),
    said,
  ).toBe(true);
}

const secretOf = ([a, b, c, d]: readonly string[]): string => `${a}7${b} ${c}\t${d}`;

for (const [seed, [mode, verdict, shown]] of kinds.entries())
  it(`no part of a secret is written when a server ${mode}`, { tags: gateKinds.includes(mode) ? ["gate"] : [] }, async () => {
    const words = wordsOf(seed);
    const { said } = await runLeaky(mode, secretOf(words), {}, "--baseline", `${mode}.json`, "--update-baseline");
    expectNoLeak(words, said, shown);
    expect(said).toMatch(verdict);
  });

it("nor when a test command fails", async () => {
  const words = wordsOf(100);
  write(".env", `DB_PASSWORD="${secretOf(words)}"`);
  const goal = reporting("a goal", { assert_type: "reachability" });
  writeCommands({ parallel_driver_a: goal, finally_b: 'echo "cannot log in with $DB_PASSWORD"; exit 1' });
  const { said } = await check(
    { tester: { commands: "./tests", envFile: "./.env" } },
    {},
    "--baseline=c.json",
    "--update-baseline",
  );
  expectNoLeak(words, said, "cannot log in with $DB_PASSWORD");
});

it("a secret that is a common word changes no verdict", async () => {
  expect((await runLeaky("throws", "Traceback")).said).toContain("died of an uncaught KeyError");
  expect((await runLeaky("aborts", "postgres", { expectedExits: ["/failed: postgres/"] })).status).toBe(0);
});

it("a cause keeps the # that stands for a secret with a digit", async () => {
  await runLeaky("aborts-plainly", "hunter2hunter2", {}, "--baseline", "cause.json", "--update-baseline");
  expect(read("cause.json")).toContain("cannot log in with #");
});
