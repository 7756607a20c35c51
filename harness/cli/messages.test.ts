/**
 * The messages for wrong command lines and files. They are in testing/messages.golden; read them as a first-time
 * reader would; `npx vitest run harness/cli/messages.test.ts -u` rewrites them. Other tests check codes and data.
 */

import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { afterAll, beforeAll, expect, it } from "vitest";
import { environment, type Said, type } from "../dev/testing/command.ts";

const folder = mkdtempSync(join(tmpdir(), "seedquake-messages-"));
afterAll(() => rmSync(folder, { recursive: true, force: true }));

const raft = "protocol: raft\nnodes: 3\nworkload: { key-value: { operations: 9, within: 2s } }\n";
const files: Readonly<Record<string, string>> = {
  "scenarios/queue.yaml": raft,
  "scenarios/locks (old)/nap.yaml": `${raft}cases: { one: { nodes: 3 }, two: { nodes: 5 } }\n`,
  "scenarios/plan.yaml": `format: 1\nseed: 7\n${raft.replace("nodes: 3", "nodes: [n1]").replace("workload", "clients: { names: [c1] }\nplan: []\nworkload")}`,
  "scenarios/bare.ts": "const protocol = { name: 'bare' };\n",
  "scenarios/unfinished.yaml": raft.replace("raft", "./bare.ts"),
  "scenarios/lost.yaml": raft.replace("raft", "./nowhere.ts"),
  "scenarios/broken.yaml": raft.replace("raft", "./broken.ts"),
  "scenarios/broken.ts": "export const protocol = {;\n",
  "scenarios/several.yaml":
    "protocol: raft\nnodes: three\nwrokload: 3\nsettle: 5sec\nnetwork: { loss: 0.05 }\nfaults: [{ pause: leaders, at: 1s-2s }]\n",
  "baseline.json": "{}",
  "notes.txt": "",
  "twice.jsonl": '{"process":0,"type":"invoke","f":"read"}\n{"process":0,"type":"invoke","f":"read"}\n',
  "calls.csv": "client,op,value,start_ms,end_ms\na,write,1,30,20\n",
  "report/counterexample.yaml": "",
  "report/history.jsonl": "",
  "report/trace.jsonl": '{"n":1,"atUs":0,"node":"n1","kind":"start","cause":0}\n',
};
beforeAll(() => {
  for (const [path, text] of Object.entries(files)) {
    mkdirSync(dirname(join(folder, path)), { recursive: true });
    writeFileSync(join(folder, path), text);
  }
});

/** As typed in a folder with these files, by subject. */
const typed: Readonly<Record<string, readonly string[]>> = {
  "commands and options": [
    "rnu",
    "help rnu",
    "scenarios/queue.yaml",
    "run --sede 3",
    "run --runs many",
    "run --runs 1,000",
    "run --seed -1",
    "run --time 5",
    "run --time 10min",
    "run --workers 0",
    "run --log-level loud",
    "run --shrink some",
    "run --strategy randon",
    "run --retries 3",
    "replay",
    "replay a b",
    "threshold scenarios/queue.yaml",
    "mutate queue --at-least 80",
    "schema sumary",
  ],
  "files, folders and names": [
    "run queue.yml",
    "run ./queu",
    "replay scenarios/queue.yml --seed 1",
    "why scenarios",
    "why 'scenarios/locks (old)' --case three",
    "run 'scenarios/locks (new)'",
    "run 'raft*.yaml'",
    "run scenarios/queue.yaml --out notes.txt",
    "run scenarios/queue.yaml --reporter tap:notes.txt/out.tap",
    "run scenarios/queue.yaml --grep zebra",
    "run scenarios/queue.yaml --case one",
    "run scenarios/locks* --case on",
    "open nowhere",
    "merge nowhere",
    "merge scenarios",
    "trend --out nowhere",
  ],
  "reporters, gates and shards": [
    "run --reporter junti",
    "run --reporter dots scenarios/queue.yaml",
    "run --reporter junit:",
    "run --reporter console junit",
    "run --reporter tap:x junit:x",
    "run --update-baseline",
    "run --baseline nowhere.json",
    "run --baseline baseline.json",
    "run --baseline baseline.json --update-baseline --bail",
    "run --shard 5/4",
    "run --shard auto",
    "run scenarios/queue.yaml --failed-first --shard 1/2",
    "run scenarios/queue.yaml --seed next --shard 1/2",
    "run scenarios/queue.yaml --resume",
  ],
  "one run": [
    "replay scenarios/queue.yaml",
    "replay scenarios/plan.yaml --seed 3",
    "replay 'scenarios/locks (old)/nap.yaml' --seed 1",
    "replay scenarios/queue.yaml --seed 1 --mutation no-sink",
    "replay scenarios/queue.yaml --seed 1 --inspect-brk",
    "replay scenarios/queue.yaml --seed 1 --until soon",
    "diff scenarios/queue.yaml",
    "diff scenarios/queue.yaml --seed 1",
    "diff scenarios/queue.yaml --seed 1 --mutant local-read",
    "threshold scenarios/queue.yaml --over nodse",
    "threshold scenarios/plan.yaml --over nodes",
    "threshold scenarios/queue.yaml --over settle --from 3x",
    "threshold scenarios/queue.yaml --over settle --from 3s --to 2s",
  ],
  mutants: [
    "mutants paxoz",
    "mutants scenarios/plan.yaml",
    "mutants scenarios/queue.yaml --mutants local-read",
    "mutate scenarios/bare.ts",
  ],
  scenarios: [
    "run scenarios/several.yaml",
    "run scenarios/unfinished.yaml",
    "run scenarios/lost.yaml",
    "run scenarios/broken.yaml",
    "run notes.txt",
  ],
  "recorded histories": [
    "check twice.jsonl",
    "check twice.jsonl --modle register",
    "check twice.jsonl --model register",
    "check twice.jsonl --model register --format edn",
    "check calls.csv --model register",
    "check report/trace.jsonl --model register",
  ],
  explanations: ["explain no-efect", "explain what now"],
};

const words = (line: string): string[] => [...line.matchAll(/'([^']*)'|(\S+)/g)].map(([, quoted, plain]) => quoted ?? plain!);
const plain = (text: string): string => text.replaceAll(folder, "<folder>").replaceAll("\\", "/");

it("each message names the location and the fix", async () => {
  delete environment["CI_NODE_INDEX"];
  const said: { line: string; result: Said }[] = [];
  const pages: string[] = [];
  for (const [subject, lines] of Object.entries(typed)) {
    pages.push(`== ${subject}`);
    for (const line of lines) {
      const result = await type(folder, ...words(line));
      said.push({ line, result });
      pages.push(`$ seedquake ${line}\n${plain(result.err)}${result.codes.length === 0 ? "" : `[${result.codes.join(" ")}]\n`}`);
    }
  }
  expect(said.filter(({ result }) => result.status !== 2).map(({ line }) => line)).toEqual([]);
  expect(
    said.filter(({ line, result }) => result.codes.length === 0 && !line.startsWith("explain")).map(({ line }) => line),
  ).toEqual([]);
  expect(said.filter(({ result }) => / {4}at |undefined|\[object /.test(result.err)).map(({ line }) => line)).toEqual([]);
  await expect(pages.join("\n")).toMatchFileSnapshot(join(import.meta.dirname, "testing", "messages.golden"));
});
