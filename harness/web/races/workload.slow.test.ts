/** Whole runs of small apps: what as-if-serial finds, what it leaves alone, and where its requests come from. */

import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, expect, it } from "vitest";
import { catalogueFor, readCases } from "../../project/load.ts";
import { shrink } from "../../run/failure/shrink/shrink.ts";
import { prepare } from "../../run/prepare.ts";
import type { Run } from "../../run/run.ts";
import { runOnce } from "../../run/simulate.ts";
import { writeExplicit } from "../../scenario/index.ts";
import { inMacrotask } from "../../sim/tasks/drain.ts";
import { kills, openApiOf, type SmallApp, stored, writeApp } from "./testing/apps.ts";
import { guestBook } from "./testing/usual-apps.ts";

const registry = new URL("../../registry.ts", import.meta.url).href;
const root = mkdtempSync(join(tmpdir(), "api-"));
afterAll(() => rmSync(root, { recursive: true }));

async function load(path: string) {
  const catalogue = await catalogueFor(registry, [path]);
  return { catalogue, prepared: prepare(readCases(path, catalogue)[0]!, catalogue), path };
}

/** The first run that does not hold, or the last one. */
async function search(app: SmallApp, seeds = 20) {
  const loaded = await load(writeApp(mkdtempSync(join(root, "app-")), app));
  let run: Run | undefined;
  for (let seed = 1; seed <= seeds && (run?.verdict ?? "valid") === "valid"; seed++)
    run = await inMacrotask(() => runOnce(loaded.prepared, seed));
  return { ...loaded, run: run!, says: run!.violation?.sentence ?? run!.unknown };
}

const signUp = {
  operations: { "POST /users": { name: "ann" }, "GET /users": null },
  server: `const users = [];
    route("GET /users", () => [200, users]);
    route("POST /users", async ({ body }) => {
      if (users.some(({ name }) => name === body.name)) return [409, {}];
      await sleep(10);
      return [201, users[users.push({ id: users.length + 1, name: body.name }) - 1]];
    });`,
};

const wallets = `const wallets = [];
  route("POST /wallets", () => [201, wallets[wallets.push({ id: wallets.length + 1, balance: 0 }) - 1]]);
  route("GET /wallets/{id}", ({ id }) => [200, wallets[id - 1]]);
  route("POST /wallets/{id}/deposits", async ({ id, body, headers }) => {
    if (headers.authorization === undefined) return [401, {}];
    const { balance } = wallets[id - 1];
    await sleep(10);
    wallets[id - 1].balance = balance + body.amount;
    return [200, {}];
  });`;
const lostDeposit =
  /POST \/wallets\/\d\/deposits .* got 200, and then GET \/wallets\/\d.* gives balance \d+; one after the other, it gives \d+/;

it("finds a double sign-up, shrinks it to its two requests, and replays it from a file", async () => {
  const { run, says, prepared, catalogue, path } = await search(signUp);
  expect(says).toMatch(
    /^(both|all 3) requests POST \/users {name: \w+} got 201; one after the other, (the second|one) gets 409$/,
  );
  const small = await inMacrotask(() => shrink(prepared, catalogue, run.seed, run, 2_400));
  expect(small.after.operations).toBe(2);
  const file = path.replace("shop", "counterexample");
  writeFileSync(file, writeExplicit(small.scenario, catalogue));
  const again = (await load(file)).prepared;
  expect(await inMacrotask(() => runOnce(again, 1))).toMatchObject({ digest: small.run.digest, violation: small.run.violation! });
});

it("finds a lost update through a flow, with the ids and the token of each run", async () => {
  const fields = `async login({ fetch }) { return { authorization: "Bearer " + (await (await fetch("/token")).json()).token }; },
    flows: { async save({ fetch }) {
      const { id } = await (await fetch("/wallets", { method: "POST" })).json();
      await fetch("/wallets/" + id + "/deposits", { method: "POST", body: JSON.stringify({ amount: 1 }) });
      await fetch("/wallets/" + id);
    } }`;
  const { says, prepared } = await search({
    fields,
    server: `${wallets} route("GET /token", () => [200, { token: crypto.randomUUID() }]);`,
  });
  expect(says).toMatch(lostDeposit);
  expect(prepared.plan(1).operations[0]!.op).toMatchObject({ url: "/token", grants: { authorization: "Bearer {{o0.token}}" } });
});

it("finds it through a browser's recording, whose ids no run has", async () => {
  const entry = (method: string, path: string, answer: object, body?: object) => ({
    request: {
      method,
      url: `https://shop.example${path}`,
      headers: [{ name: "Authorization", value: "a" }],
      postData: body && { text: JSON.stringify(body) },
    },
    response: { status: 200, content: { text: JSON.stringify(answer) } },
  });
  const entries = [
    entry("POST", "/wallets", { id: 77 }),
    entry("POST", "/wallets/77/deposits", {}, { amount: 5 }),
    entry("GET", "/wallets/77", {}),
    entry("GET", "/main.js", {}),
  ];
  const files = { "session.har": `\ufeff${JSON.stringify({ log: { entries } })}` };
  expect((await search({ server: wallets, files, settings: "har: ./session.har" })).says).toMatch(lostDeposit);
});

const transfers = {
  operations: { "POST /transfers": { amount: 5 }, "GET /books": null },
  scenario: kills,
  server: `${stored("{ debits: 0, credits: 0 }")}
    route("GET /books", () => [200, state]);
    route("POST /transfers", async () => { state.debits++; save(); await sleep(30); state.credits++; save(); return [200, {}]; });`,
};

it("finds half-done work after a kill, unless the operation is exempt", async () => {
  const { says, run } = await search(transfers);
  expect(says).toMatch(/POST \/transfers .*got no response, and was partially applied: GET \/books gives/);
  expect((await search({ ...transfers, settings: 'exempt: ["POST /transfers"]' }, run.seed + 2)).run.verdict).toBe("valid");
});

it("says unknown, with the field, of an app that differs from itself, and holds once that is ignored", async () => {
  const moody = {
    operations: { "POST /notes": null, "GET /notes": null },
    server: `route("POST /notes", () => [201, {}]);
      route("GET /notes", () => [200, { lucky: Math.random(), items: Array(Math.floor(Math.random() * 50)).fill(0) }]);`,
  };
  const { run, says } = await search(moody);
  expect(run).toMatchObject({ verdict: "unknown", unknownCode: "differs-from-itself" });
  expect(says).toContain("the field items of GET /notes differs");
  const ignored = (await search({ ...moody, settings: "ignore: [items]" }, 2)).run;
  expect(ignored).toMatchObject({
    verdict: "valid",
    notes: ["not compared, because the app generates them: GET /notes (lucky)"],
  });
});

it("takes what an app does once in fifty times for chance, and not for a race", async () => {
  const { run, says } = await search(
    {
      operations: { "POST /payments": null, "GET /payments": null },
      server: `const payments = [];
        route("GET /payments", () => [200, payments]);
        route("POST /payments", () => { payments.push({ isPaid: Math.random() > 0.02 }); return [201, {}]; });`,
    },
    100,
  );
  expect(run.verdict).toBe("unknown");
  expect(says).toContain("the field isPaid of GET /payments differs");
});

it("finds a race behind a form with a token, and says where the pages differ", async () => {
  expect((await search(guestBook("await sleep(10);"))).says).toMatch(
    /POST \/book .* got 303.*, and then GET \/book .*see us (\w+), \1/,
  );
});

it("finds that a kill loses work which was accepted with 202, or which a GET ordered", async () => {
  const queue = (operation: string, status: number): SmallApp => ({
    operations: { [operation]: null, "GET /jobs": null },
    scenario: kills,
    server: `${stored("{ done: 0 }")}
      route("GET /jobs", () => [200, state]);
      route("${operation}", () => { setTimeout(() => { state.done++; save(); }, 400); return [${status}, {}]; });`,
  });
  expect((await search(queue("POST /jobs", 202))).says).toMatch(/POST \/jobs got 202.* GET \/jobs gives done \d/);
  expect((await search(queue("GET /add-job", 200))).says).toMatch(/GET \/add-job got 200.* GET \/jobs gives done \d/);
});

it("waits for a job that a kill has put off", async () => {
  const { run } = await search(
    {
      operations: { "POST /lines": { text: "a" }, "GET /lines": null },
      scenario: kills,
      settings: "ordered: [GET /lines]",
      server: `${stored("{ waiting: {}, lines: [] }")}
        const work = (id, ms) => setTimeout(() => { state.lines.push(state.waiting[id]); delete state.waiting[id]; save(); }, ms);
        for (const id in state.waiting) work(id, 30_000);
        route("GET /lines", () => [200, state.lines]);
        route("POST /lines", ({ body }) => { const id = crypto.randomUUID(); state.waiting[id] = body.text; save(); work(id, 400); return [202, {}]; });`,
    },
    5,
  );
  expect(run.violation?.sentence ?? run.unknown).toBeUndefined();
});

it("does not judge what a read saw in the middle of a write", async () => {
  const { prepared } = await search({ ...transfers, scenario: "" }, 1);
  const operations = [
    { id: "o1", client: "c1", atUs: 500_000, op: { f: "POST /transfers", url: "/transfers", group: 1 } },
    { id: "o2", client: "c2", atUs: 515_000, op: { f: "GET /books", url: "/books", group: 1 } },
  ];
  const run = await inMacrotask(() => runOnce(prepared, 1, { plan: { operations, faults: [], healAtUs: 1_000_000 } }));
  expect(run.verdict).toBe("valid");
});

it("does not blame an app for a 500 that comes from a host which the simulation lacks", async () => {
  const { run } = await search({
    operations: { "POST /notes": null, "POST /mails": null },
    server: `route("POST /notes", () => [201, {}]); route("POST /mails", () => fetch("https://mail.example/send"));`,
  });
  expect(run.verdict).toBe("valid");
  expect(run.notes![0]).toContain('POST /mails got 500, as there is no host "mail.example" in the simulated network');
});

it("reads a schema that the app serves, names what never succeeded, and reports a 5xx without a fault", async () => {
  const served = openApiOf({ "POST /users": { name: "ann" }, "POST /secrets": null });
  const server = `const names = new Set();
    route("GET /docs-json", () => [200, ${JSON.stringify(served)}]);
    route("POST /secrets", () => [403, { error: "staff only" }]);
    route("POST /users", ({ body }) => { if (names.has(body.name)) throw new Error("duplicate"); names.add(body.name); return [201, {}]; });`;
  const { run, says } = await search({ server, settings: "openapi: /docs-json", scenario: "check: [as-if-serial]" });
  expect(says).toMatch(
    /^POST \/users {name: \w+} got 500 {error: duplicate}.*although there was no fault and no other request in progress$/,
  );
  expect(run.notes).toContain('not tested: POST /secrets never succeeded: POST /secrets got 403 {error: "staff only"}');
  expect((await search({ server, settings: "openapi: /docs-json, allow: [server-errors]" }, run.seed)).run.verdict).toBe("valid");
});

it("holds answers against a Swagger 2 document in two files, and a repetition against its key", async () => {
  const files = {
    "swagger.yaml": `swagger: 2.0\nbasePath: /v1\npaths:\n  /payments:
    post: { parameters: [{ in: header, name: Idempotency-Key, type: string }], responses: { 201: { description: paid } } }
    get: { produces: [application/json], responses: { 200: { description: all, schema: { $ref: ./total.yaml } } } }`,
    "total.yaml": "properties: { total: { type: string } }",
  };
  const server = `let total = 0; route("POST /v1/payments", () => [201, { total: ++total }]); route("GET /v1/payments", () => [200, { total }]);`;
  expect((await search({ server, files, settings: "openapi: ./swagger.yaml" })).says).toBe(
    "GET /v1/payments got 200, and its body is not as the schema says: total is not of type string",
  );
  expect((await search({ server, files, settings: "openapi: ./swagger.yaml, allow: [schema-mismatches]" })).says).toMatch(
    /^POST \/v1\/payments with the key key-of-\w+ takes effect again when it is repeated/,
  );
});

it("says what is wrong with a document, and that other workloads need operate", async () => {
  await expect(search({ ...signUp, files: { "openapi.json": "paths: [\n" } })).rejects.toThrow(
    /openapi.json:\d: expected JSON or YAML/,
  );
  await expect(search({ ...signUp, files: { "openapi.json": "{}" } })).rejects.toThrow(
    "expected an OpenAPI 3 or Swagger 2 document",
  );
  const files = { "shop.yaml": "app: ./shop.app.js\nworkload: { counter: { operations: 1, within: 1s } }\n" };
  await expect(search({ ...signUp, files })).rejects.toThrow("has no function `operate`, which the workload counter needs");
});
