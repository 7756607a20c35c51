/**
 * A whole project with an app of its own: its server knows nothing of a simulator, a scenario names it, and its runs are
 * checked.
 */

import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, expect, it } from "vitest";
import { runFiles } from "../../campaign/files.ts";
import { mutationsOf } from "../../campaign/studies/mutate.ts";
import { catalogueFor, readCases } from "../../project/load.ts";
import { survey, trial } from "../../run/failure/mutation.ts";
import { prepare } from "../../run/prepare.ts";
import { runOnce, runTraced } from "../../run/simulate.ts";
import { inMacrotask } from "../../sim/tasks/drain.ts";
import { writeFiles } from "../nodejs/testing/project.ts";

const server = `import { existsSync, readFileSync, writeFileSync } from "node:fs";
import { createServer } from "node:http";

const file = "counter.json";
let count: number = existsSync(file) ? JSON.parse(readFileSync(file, "utf8")).count : 0;

createServer(async (request, response) => {
  let body = "";
  for await (const part of request) body += part;
  if (request.method === "POST") {
    count += JSON.parse(body).by * Number(process.env.WEIGHT ?? 1);
    writeFileSync(file, JSON.stringify({ count }));
  }
  response.end(JSON.stringify({ count }));
}).listen(process.env.PORT);
`;

const app = `import { defineApp } from "seedquake/app";
export default defineApp({
  roles: { api: { entry: "../src/server.ts", env: { PORT: "3000" } } },
  async operate(op, { servers, signal }) {
    const url = \`http://\${servers[0]}:3000/counter\`;
    if (op.f === "read") return (await (await fetch(url, { signal })).json()).count;
    const answer = await fetch(\`\${url}/add\`, { method: "POST", body: JSON.stringify({ by: op.value }), signal });
    if (!answer.ok) throw new Error(\`status \${answer.status}\`);
  },
});
`;

const scenario = `description: what the counter has acknowledged survives a power cut
app: ./counter.app.ts
nodes: { api: 1 }
clients: 2
workload: { counter: { operations: 10, within: 1s } }
faults:
  - { power-cut: api, every: 200ms..500ms, for: 100ms..400ms }
strategy: random
`;

let folder: string;
beforeAll(() => {
  folder = mkdtempSync(join(tmpdir(), "app-"));
  for (const name of ["src", "scenarios"]) mkdirSync(join(folder, name));
  writeFileSync(join(folder, "package.json"), '{ "type": "module" }');
  writeFileSync(join(folder, "src/server.ts"), server);
  writeFileSync(join(folder, "scenarios/counter.app.ts"), app);
  writeFileSync(join(folder, "scenarios/counter.yaml"), scenario);
});
afterAll(() => rmSync(folder, { recursive: true }));

const registry = new URL("../../registry.ts", import.meta.url).href;

async function load(file = "counter.yaml", nth = 0) {
  const path = join(folder, "scenarios", file);
  const catalogue = await catalogueFor(registry, [path]);
  return prepare(readCases(path, catalogue)[nth]!, catalogue);
}

it("finds a missing sync, and reports it with the server's own requests and files", { tags: "gate" }, async () => {
  const prepared = await load();
  const failing = await inMacrotask(() => {
    for (let seed = 1; seed <= 10; seed++) if (runOnce(prepared, seed).violation !== undefined) return seed;
    return 0;
  });
  expect(failing).toBeGreaterThan(0);
  const { digest, trace, violation } = await inMacrotask(() => runTraced(prepared, failing));
  expect(digest).toBe((await inMacrotask(() => runOnce(prepared, failing))).digest);
  expect(["linearizable", "starts"]).toContain(violation?.check);
  const facts = trace.flatMap((record) => (record.kind === "fact" ? [`${record.site}: ${record.name}`] : []));
  expect(facts).toContain("src/server.ts:12: writes counter.json");
  expect(facts).toContain("src/server.ts:14: POST /counter/add -> 200");
});

it("gets power cuts from `tolerated` only if it supports persistence, and its services get none", async () => {
  const withRedis = app.replace("{ defineApp }", "{ defineApp, redis }").replace("} } },", "} }, cache: redis() },");
  const text = `${scenario.replace("counter.app", "cached.app").replace(/faults:\n.*\n/, "faults: [tolerated]\n")}runs: 10
cases: { memory: {}, disk: { supports: [persistence, disk-errors, clock-jumps] } }`;
  writeFiles(folder, { "scenarios/cached.app.ts": withRedis, "scenarios/cached.yaml": text });
  const [memory, disk] = await runFiles(registry, join(folder, "scenarios/cached.yaml"), { shrinkBudget: 0 });
  expect([memory!.verdict, disk!.verdict]).toEqual(["as expected", "violation"]);
  expect(memory!.effects["tolerated-disconnect"]!.effective).toBeGreaterThan(0);
  expect(memory!.notes?.at(-1)).toContain("restarts (`supports: [persistence]`)");
  const added = disk!.scenario.faults.filter(({ id }) => !Object.hasOwn(memory!.effects, id));
  expect(new Set(added.map(({ fault }) => fault))).toEqual(
    new Set(["power-cut", "kill", "terminate", "clock-jump", "full-disk", "read-error", "sync-error"]),
  );
  expect(new Set(added.flatMap(({ fault, item }) => Object(item)[fault]))).toEqual(new Set(["api"]));
});

it("is bundled reproducibly, so a seed gives the same run", async () => {
  const [one, other] = [await load(), await load()];
  const digests = await inMacrotask(() => [one, other].map((prepared) => runOnce(prepared, 3).digest));
  expect(digests[0]).toBe(digests[1]);
});

it("takes its environment from the scenario where that states one, and keeps the rest", async () => {
  const cases = "cases:\n  right: {}\n  doubled: { env: { WEIGHT: 2 } }\n";
  writeFileSync(join(folder, "scenarios/weights.yaml"), scenario.replace(/faults:\n.*\n/, "") + cases);
  const [right, doubled] = [await load("weights.yaml"), await load("weights.yaml", 1)];
  expect(doubled.scenario.options).toEqual({ WEIGHT: "2" });
  expect(await inMacrotask(() => runOnce(right, 1).violation?.check)).toBeUndefined();
  expect(await inMacrotask(() => runOnce(doubled, 1).violation?.check)).toBe("linearizable");
});

it("ends after a few runs, and names the error, where every operation fails at once", async () => {
  const broken = app.replace("const url", 'if (op.f !== "") throw new TypeError("no such topic");\n    const url');
  writeFileSync(join(folder, "scenarios/broken.app.ts"), broken);
  writeFileSync(join(folder, "scenarios/broken.yaml"), scenario.replace("counter.app.ts", "broken.app.ts"));
  const [campaign] = await runFiles(registry, join(folder, "scenarios/broken.yaml"), { runs: 20, shrinkBudget: 0 });
  expect([campaign?.runs, campaign?.failures[0]?.violation.check]).toEqual([3, "liveness"]);
  const reasons = new Set(campaign?.failures[0]?.run.history.map(({ reason }) => reason));
  expect([...reasons]).toContain("no such topic");
});

it("finds facts in requests and answers, which are goals and targets of faults too", async () => {
  const facts = String.raw`facts: { writer: /^POST \S+ {"by":(?<by>-?\d+)} -> 200 {"count":(?<count>-?\d+)}/g }, roles:`;
  writeFileSync(join(folder, "scenarios/facts.app.ts"), app.replace("roles:", facts));
  const text = scenario
    .replace("counter.app", "facts.app")
    .replace("api: 1", "api: 3")
    .replace(/- \{.*/, "- { pause: writer, at: 900ms, for: 5ms }");
  writeFileSync(join(folder, "scenarios/facts.yaml"), `${text}reach: [writer]\n`);
  const prepared = await load("facts.yaml");
  const { trace, goals } = await inMacrotask(() => runTraced(prepared, 1));
  const stated = (name: string) =>
    trace.flatMap((record) => (record.kind === "fact" && record.name === name ? [record.data] : []));
  expect(stated("writer")).toMatchObject(stated("POST /counter/add -> 200"));
  expect(stated("writer")[0]).toHaveProperty("count");
  expect(JSON.stringify(goals)).toContain("writer");
  expect(trace.filter(({ kind }) => kind === "pause").map(({ node }) => node)).toEqual(["api1"]);
});

it("does not count an operation as failed when only its retry was refused", async () => {
  writeFileSync(
    join(folder, "scenarios/retry.app.ts"),
    app.replace("if (!answer.ok)", 'await fetch("http://api:4000"); if (!answer.ok)'),
  );
  writeFileSync(
    join(folder, "scenarios/retry.yaml"),
    scenario.replace("counter.app", "retry.app").replace(/faults:\n.*\n/, "settle: 100ms\n"),
  );
  const prepared = await load("retry.yaml");
  const { history } = await inMacrotask(() => runTraced(prepared, 1));
  const refused = history.filter(({ reason }) => reason?.includes("ECONNREFUSED"));
  expect(new Set(refused.map(({ outcome }) => outcome))).toEqual(new Set(["info"]));
});

it("is mutated at its own lines, and a lost write shows", async () => {
  writeFileSync(join(folder, "scenarios/kills.yaml"), scenario.replace("power-cut:", "kill:"));
  const prepared = await load("kills.yaml");
  const { scenario: own, protocol } = prepared;
  const found = await inMacrotask(() => survey(prepared, { kind: "survey", scenario: own, firstSeed: 1, count: 2 }));
  const planned = mutationsOf(found, own, protocol);
  expect(planned.map(({ id }) => id)).toEqual([
    "no-write@src/server.ts:12",
    "late-write@src/server.ts:12",
    "no-reply@src/server.ts:14",
  ]);
  const { runs } = await inMacrotask(() => trial(prepared, { kind: "trial", scenario: own, ...planned[0]!, digests: [] }));
  expect([found.runs[0]!.verdict, runs.at(-1)!.verdict]).toEqual(["valid", "invalid"]);
});

it("holds under every class of faults if it is correct", async () => {
  const count = process.env["SEEDQUAKE_ALL"] ? 2 : 1;
  const campaigns = await runFiles(registry, join(import.meta.dirname, "../../dev/testing/fixtures/controls/controls.yaml"), {
    runs: count,
  });
  expect(campaigns.map(({ runs, invalid, unknown }) => [runs, invalid, unknown])).toEqual(Array(9).fill([count, 0, 0]));
});

it("is read once more after the last fault, before anything is overwritten", async () => {
  writeFiles(folder, {
    "src/memory.js": `import { createServer } from "node:http"; const all = {};
      createServer(({ url }, response) => { const [, key, value] = url.split("/"); if (value) all[key] = value; response.end(all[key] ?? "null"); }).listen(80);`,
    "scenarios/memory.app.js": `import { defineApp } from "seedquake/app";
      export default defineApp({ roles: { api: { entry: "../src/memory.js" } },
        operate: async ({ key, value }) => (await fetch(["http://api", key, value].join("/"))).json() });`,
    "scenarios/memory.yaml": [
      "app: ./memory.app.js",
      "workload: { key-value: { operations: 3, within: 100ms, mix: { write: 1 } } }",
      "faults: [{ kill: api, between: handlers, at: 500ms, for: 10ms }]",
      "cases: { usual: {}, unread: { workload: { key-value: { final-reads: false } } } }",
    ].join("\n"),
  });
  const cases = [await load("memory.yaml"), await load("memory.yaml", 1)];
  expect(await inMacrotask(() => cases.map((prepared) => runOnce(prepared, 1).verdict))).toEqual(["invalid", "valid"]);
});

it("keeps the status of a Response that operate returns, if it tells of harm", async () => {
  writeFiles(folder, {
    "scenarios/busy.app.js": `import { defineApp } from "seedquake/app";
      export default defineApp({ roles: { api: { entry: "../src/idle.js" } }, operate: () => new Response("", { status: 503 }) });`,
    "src/idle.js": 'import { createServer } from "node:http"; createServer().listen(80);',
    "scenarios/busy.yaml": "app: ./busy.app.js\nworkload: { requests: { operations: 1, within: 1s } }",
  });
  const prepared = await load("busy.yaml");
  expect((await inMacrotask(() => runTraced(prepared, 1))).history[0]!.output).toEqual({ status: 503 });
});

it("says in its records what reports must know, so that none has to read a text for it", async () => {
  const faults = `faults:
  - { power-cut: api, at: 200ms, for: 10ms, between: handlers }
  - { kill: api, at: 400ms, for: 10ms, between: handlers }
  - { disconnect: api, at: 500ms, heard: both }
  - { pause: api, at: 600ms, for: 3s }
strategy: random
`;
  writeFileSync(join(folder, "scenarios/typed.yaml"), scenario.slice(0, scenario.indexOf("faults:")) + faults);
  const prepared = await load("typed.yaml");
  const { trace, history } = await inMacrotask(() => runTraced(prepared, 1));
  const all = (field: string): unknown[] => [...new Set(trace.flatMap((record) => Reflect.get(record, field) ?? []))];
  expect(all("fault")).toEqual(["power-cut", "kill", "disconnect", "pause"]);
  expect(all("how")).toEqual(["power-cut", "kill"]);
  expect(all("breaks")).toContainEqual({ peer: "api", heard: true });
  expect(all("tcp")).toEqual(expect.arrayContaining(["connect", "accept", "data", "ack"]));
  expect(all("request").sort()).toEqual(["GET /counter", "POST /counter/add"]);
  expect(new Set(history.flatMap(({ timedOut, reason }) => (timedOut ? reason : [])))).toEqual(
    new Set(["no answer within 2000 ms"]),
  );
});
