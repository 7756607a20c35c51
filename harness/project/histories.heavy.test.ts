/** Runs `seedquake check` on recorded histories with known verdicts, and on models that users write. */

import { existsSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join, resolve } from "node:path";
import { gzipSync } from "node:zlib";
import { afterAll, describe, expect, it } from "vitest";
import { initialState } from "../check/formats/index.ts";
import { checkLinearizable } from "../check/index.ts";
import { judgeRecorded } from "../check/judge-recorded.ts";
import { models } from "../check/models/registry.ts";
import { ticketHistory, ticketModels, writeTicketModels } from "../check/testing/ticket-model.ts";
import { importModel, readHistory } from "./histories.ts";

const shared = resolve(import.meta.dirname, "../..", process.env["SEEDQUAKE_HISTORIES"] ?? "../shared/histories");
const table = resolve(shared, "verdicts.tsv");
const folder = mkdtempSync(join(tmpdir(), "seedquake-histories-"));
afterAll(() => rmSync(folder, { recursive: true, force: true }));

interface Known {
  readonly path: string;
  readonly format: string;
  readonly model: string;
  readonly initial: string | undefined;
  readonly expected: string;
}

/** The rows that a model of ours can judge; the others are about weaker promises. */
function known(): readonly Known[] {
  const [, ...rows] = readFileSync(table, "utf8").trim().split("\n");
  return rows.flatMap((row) => {
    const [path, format, what, options, verdict] = row.split("\t");
    const model = what!.split(" ")[0]!;
    // Elle's verdicts for four promises; the first is strict serializability.
    if (!(model in models) || (model === "list-append" && !options!.startsWith("4 option sets"))) return [];
    const expected = /^(?:true|valid)/.test(verdict!) ? "valid" : "invalid";
    const initial = /initial=(\{.*\}|\S+)/.exec(options!)?.[1];
    return [{ path: path!, format: format!, model, initial, expected }];
  });
}

async function judge({ path, model: name, initial }: Known) {
  // The expected verdicts are those of Knossos, for which a read of nil says nothing.
  const nil = path.startsWith("knossos/") && ({ nilReads: "unknown" } as const);
  const history = await readHistory(resolve(shared, path), { format: "auto", model: name, ...nil });
  const first = initial === undefined ? undefined : initialState(name, initial);
  if (first !== undefined && "expected" in first) throw new Error(`${path}: the initial value should be ${first.expected}`);
  const model = { ...models[name]!, ...(first !== undefined && { init: first.state }) };
  const isBlind = ({ f }: { readonly f?: string }): boolean => f === "write" || (f === "add" && name === "counter");
  const hasEvidence = history.operations.some(({ input, outcome }) => outcome === "ok" && !isBlind(Object(input)));
  return Object.assign(judgeRecorded(history, model), { hasEvidence });
}

describe.skipIf(!existsSync(table))("recorded histories", () => {
  const all = existsSync(table) ? known() : [];

  it("has those of every format and model", () => {
    const found = new Set(all.map(({ format, model }) => `${format} ${model}`));
    for (const one of [
      "etcd-log cas-register",
      "kv-log kv",
      "edn mutex",
      "edn multi-register",
      "edn list-append",
      "jsonl lock",
      "jsonl set",
    ])
      expect(found).toContain(one);
  });

  it.each(all)("$path ($model) is $expected", async (one) => {
    const { verdict, reason, hasEvidence } = await judge(one);
    // Knossos and Jepsen pass some histories in which no read has a result. Those show nothing.
    expect(verdict, reason).toBe(hasEvidence ? one.expected : "unknown");
  });

  it.skipIf(!all.some(({ path }) => path === "real/redis-failover.jsonl"))(
    "explains the lost write of the Redis fail-over with at most six operations", // skipped where the histories are not here
    async () => {
      const { core, model } = await judge(all.find(({ path }) => path === "real/redis-failover.jsonl")!).then((result) => ({
        core: result.core!,
        model: models["cas-register"]!,
      }));
      expect(core.length).toBeGreaterThan(1);
      expect(core.length).toBeLessThanOrEqual(6);
      expect(checkLinearizable(core, model).verdict).toBe("invalid");
    },
  );
});

if (!existsSync(table)) {
  console.warn(`skipped: there is no ${table}; set SEEDQUAKE_HISTORIES to the folder that has verdicts.tsv`);
}

function file(name: string, text: string | Buffer): string {
  const path = join(folder, name);
  writeFileSync(path, text);
  return path;
}

describe("reading histories and models", () => {
  const reading = { format: "auto", model: "register" } as const;

  it("says what is wrong with a file, and where", async () => {
    const lines = '{"process":0,"type":"invoke","f":"read"}\n{"process":0,"type":"ok","f":"write","value":1}\n';
    await expect(readHistory(file("wrong.jsonl", lines), reading)).rejects.toThrow(
      /wrong\.jsonl:2: expected the return of the read that process 0 invoked in line 1, found ok of a write$/,
    );
    await expect(readHistory(join(folder, "nowhere.jsonl"), reading)).rejects.toThrow(
      /nowhere\.jsonl: expected a readable history, found nothing there$/,
    );
    await expect(readHistory(folder, reading)).rejects.toThrow(/: expected a readable history, found a folder$/);
  });

  it("reads through a byte order mark", async () => {
    const path = file("marked.jsonl", '\uFEFF{"process":0,"type":"invoke","f":"read"}\n');
    expect((await readHistory(path, reading)).operations).toMatchObject([{ input: { f: "read" }, outcome: "info" }]);
  });

  const japanese =
    '{"process":0,"type":"invoke","f":"write","value":"é 日本"}\n{"process":0,"type":"ok","f":"write","value":"é 日本"}\n';

  it.each<readonly [what: string, bytes: Buffer]>([
    ["UTF-8", Buffer.from(japanese)],
    ["UTF-8 with a byte order mark", Buffer.from(`\uFEFF${japanese}`)],
    ["UTF-16, as PowerShell writes it", Buffer.from(`\uFEFF${japanese}`, "utf16le")],
    ["UTF-16 without a byte order mark", Buffer.from(japanese, "utf16le")],
    ["UTF-16, big end first", Buffer.from(`\uFEFF${japanese}`, "utf16le").swap16()],
    ["gzip", gzipSync(japanese)],
    ["gzip of UTF-16", gzipSync(Buffer.from(`\uFEFF${japanese}`, "utf16le"))],
    ["lines that end in CR LF", Buffer.from(japanese.replaceAll("\n", "\r\n"))],
  ])("reads %s", async (_, bytes) => {
    const { operations } = await readHistory(file("some.bytes", bytes), reading);
    expect(operations).toMatchObject([{ input: { f: "write", value: "é 日本" }, outcome: "ok" }]);
  });

  it.each<readonly [what: string, bytes: Buffer, sentence: string]>([
    [
      "Latin-1",
      Buffer.from(`\n${japanese.replace("日本", "")}`, "latin1"),
      ":2: expected text in UTF-8 or UTF-16, found bytes that are not UTF-8; unpack an archive, save a workbook as CSV, or convert another encoding (iconv -f WINDOWS-1252 -t UTF-8 FILE)",
    ],
    [
      "a workbook",
      Buffer.from("504b03041400060008000000210062ee9d68", "hex"),
      ":1: expected text in UTF-8 or UTF-16, found bytes that are not UTF-8; unpack an archive, save a workbook as CSV",
    ],
    [
      "half a gzip archive",
      gzipSync(japanese).subarray(0, 40),
      ": expected a readable history, found a gzip archive that is corrupt or truncated",
    ],
    ["nothing", Buffer.alloc(0), ": expected a history, found an empty file"],
  ])("refuses %s with the cause", async (_, bytes, sentence) => {
    const path = file("some.bytes", bytes);
    await expect(readHistory(path, reading)).rejects.toThrow(`${path}${sentence}`);
  });

  it("imports a model as default or as `model`, named after its file when it has no name", async () => {
    const step =
      "{ init: 0, step: (state, input, output) => (output === undefined || output === state + 1 ? state + 1 : undefined) }";
    const one = await importModel(file("ticket.mjs", `export default ${step};`));
    expect([one.name, one.init]).toEqual(["ticket", 0]);
    expect((await importModel(file("named.mjs", `export const model = { name: "tickets", ...${step} };`))).name).toBe("tickets");
    const typed = "export default { init: 0 as number, step: (state: number): number => state + 1 };";
    expect((await importModel(file("typed.ts", typed))).name).toBe("typed");
    const path = file("tickets.jsonl", ticketHistory(1, 2, 2));
    const { operations } = await readHistory(path, { format: "auto", model: "" });
    expect(checkLinearizable(operations, one)).toMatchObject({ verdict: "invalid" });
    expect(checkLinearizable(operations.slice(0, 2), one)).toMatchObject({ verdict: "valid" });
  });

  it.each([
    ["nothing.mjs", undefined, "expected a module with a model, found no such file"],
    ["empty.mjs", "export {};", "expected a model as its default export or as `model`, found nothing exported"],
    ["other.mjs", "export const modle = {};", "expected a model as its default export or as `model`, found modle exported"],
    ["stateless.mjs", "export default { step() {} };", "expected the model to have `init`, its initial state, found none"],
    ["stepless.mjs", "export default { init: 0 };", "expected the model's `step` to be a function, found undefined"],
    ["cut.ts", "export default {", "expected a module with a model, found "],
    ["thrown.mjs", "throw new Error('no luck');", "expected a module with a model, found an error when importing it: no luck"],
  ])("refuses %s", async (name, text, sentence) => {
    const path = text === undefined ? join(folder, name) : file(name, text);
    await expect(importModel(path)).rejects.toThrow(`${path}: ${sentence}`);
  });
});

describe("a model in many files", () => {
  const place = join(folder, "a model #1");
  writeTicketModels(place);

  it.each(ticketModels)(
    "is imported from %s, with packages, data beside it, and TypeScript that Node alone does not run",
    async (name) => {
      const model = await importModel(join(place, name));
      const verdictOn = async (...responses: readonly number[]): Promise<string> => {
        const { operations } = await readHistory(file("tickets.jsonl", ticketHistory(...responses)), {
          format: "auto",
          model: "",
        });
        return checkLinearizable(operations, model).verdict;
      };
      expect([model.name, await verdictOn(1, 2, 3), await verdictOn(1, 2, 2)]).toEqual(["tickets", "valid", "invalid"]);
    },
  );
});
