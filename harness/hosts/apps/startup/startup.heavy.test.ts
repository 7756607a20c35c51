/** An app that takes its time to start, has clients that log in, reads a .env file and calls others by their public names. */

import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, describe, expect, it } from "vitest";
import { runTraced } from "../../../run/simulate.ts";
import { inMacrotask } from "../../../sim/tasks/drain.ts";
import { Secrets } from "../../../text/secrets.ts";
import { readHosts, roleOfHost } from "../../common/hosts.ts";
import { prepareFile, writeFiles } from "../../nodejs/testing/project.ts";

const folder = mkdtempSync(join(tmpdir(), "starting-"));
afterAll(() => rmSync(folder, { recursive: true }));

let made = 0;
const generated = "clients: 2\nworkload: { counter: { operations: 4, within: 100ms } }\ncheck: invariants\nstrategy: random\n";

async function run(fields: string, files: Readonly<Record<string, string>>, scenario = generated) {
  const own = join(folder, String(++made));
  const app = `import { defineApp, redis } from "seedquake/app";\nexport default defineApp({ ${fields} });`;
  writeFiles(own, { ...files, "package.json": "{}", "a.app.js": app, "a.yaml": `app: ./a.app.js\n${scenario}` });
  const prepared = await prepareFile(join(own, "a.yaml"));
  const traced = await inMacrotask(() => runTraced(prepared, 1, { sites: false }));
  const timesOf = (kind: string) => traced.trace.filter((record) => record.kind === kind).map(({ atUs }) => atUs / 1_000);
  const answers = traced.trace.flatMap((record) => (record.kind === "return" ? [record.output ?? record.outcome] : []));
  return { ...traced, timesOf, answers, text: JSON.stringify(traced) };
}

/** It responds with the number of requests so far. */
const server = (afterMs: number) => ({
  "server.js": `let n = 0; setTimeout(() => require("http").createServer((_, r) => r.end(String(++n))).listen(3000), ${afterMs});`,
});
const api = 'roles: { api: { entry: "./server.js" } }';
const ask = 'async (signal) => Number(await (await fetch("http://api:3000", { signal })).text())';
const operate = `operate: (_, { signal }) => (${ask})(signal)`;

it("waits for start-up SQL that follows the listen, but not for polling", async () => {
  const late = `const db = new (require("node:sqlite").DatabaseSync)(":memory:");
    setInterval(() => db.exec("select " + Date.now()), 100);
    for (const ms of [300, 700]) setTimeout(() => db.exec("create table t" + ms + " (n)"), ms);`;
  const ready = "ready: ({ sqlIdleMs }) => sqlIdleMs >= 500";
  const { timesOf } = await run(`${api}, ${ready}, ${operate}`, { "server.js": server(0)["server.js"] + late });
  expect(timesOf("invoke")[0]).toBeGreaterThanOrEqual(1_200);
  expect(timesOf("invoke")[0]).toBeLessThan(2_000);
});

describe("an app that listens only after two seconds", () => {
  it("meets no client and no fault before that", async () => {
    const { timesOf, answers } = await run(
      `${api}, ${operate}`,
      server(2_000),
      `${generated}faults: [{ pause: api, at: 10ms, for: 5ms }]`,
    );
    expect(answers).not.toContain("fail");
    expect(timesOf("pause")).toEqual([2_510]);
  });

  it("is told the format of a counterexample of an app", async () => {
    await expect(run(`${api}, ${operate}`, server(0), `${generated}heal: 1s`)).rejects.toThrow('add "format: 12"');
  });

  it("keeps the times of a counterexample", async () => {
    const explicit =
      "format: 2\nseed: 1\nclients: 1\nworkload: { counter: { operations: 1, within: 1s } }\ncheck: invariants\nplan: [{ id: o1, at: 5ms, client: c1, f: read }]\nheal: 3s\n";
    const { timesOf, answers } = await run(`${api}, ${operate}`, server(2_000), explicit);
    expect([timesOf("invoke")[0], answers[0]]).toEqual([5, "fail"]);
  });
});

describe("ready and setup", () => {
  it("asks until the app says yes, then sets up one client before the other, and hands the results to operate", async () => {
    const fields = `${api}, ready: async ({ signal }) => (await (${ask})(signal)) >= 3,
      setup: async ({ client, first, signal }) => \`\${client} has \${await (${ask})(signal)} after \${first}\`,
      operate: (_, { session }) => session`;
    const { answers } = await run(fields, server(300));
    expect(new Set(answers)).toEqual(new Set(["c1 has 4 after undefined", "c2 has 5 after c1 has 4 after undefined"]));
  });

  it("lets a fault that is planned too early wait", async () => {
    const explicit =
      "format: 2\nseed: 1\nclients: 1\nworkload: { counter: { operations: 1, within: 1s } }\ncheck: invariants\nplan: [{ id: o1, at: 5ms, client: c1, f: read }]\nfaults: [{ pause: api, at: 0ms, for: 5ms }]\n";
    const { timesOf, answers } = await run(`${api}, setup: ({ signal }) => (${ask})(signal), ${operate}`, server(300), explicit);
    expect(timesOf("pause")[0]).toBeGreaterThan(300);
    expect(answers[0]).toBe(2);
  });

  it.each([
    ["ready: () => false", 0, "the app was not ready after 30 s: `ready` last returned false"],
    ["setup() {}", 99_000, "the app was not ready after 30 s: api is not listening on any port"],
    ['setup() { throw new Error("status 401") }', 0, "the `setup` of the client c1 failed before any fault: status 401"],
    ["setup: () => new Promise(() => {})", 0, "failed before any fault: no answer within 30000 ms"],
  ])("gives no verdict after %s", async (field, afterMs, sentence) => {
    const { verdict, text } = await run(`${api}, ${field}, ${operate}`, server(afterMs));
    expect(verdict).toBe("unknown");
    expect(text).toContain(sentence);
  });
});

describe("an app with its Redis at localhost", () => {
  it("is not killed for a command that it sends while it starts", async () => {
    const files = {
      "server.js": `const cache = require("net").connect(6379).on("error", () => {});
        const count = (then) => cache.once("data", then).write("*2\\r\\n$4\\r\\nINCR\\r\\n$1\\r\\nn\\r\\n");
        count(() => require("http").createServer((_, r) => count(() => r.end("1"))).listen(3000));`,
    };
    const roles = 'roles: { api: { entry: "./server.js" }, cache: redis({ hosts: ["localhost:6379"] }) }';
    const { timesOf } = await run(`${roles}, ${operate}`, files, `${generated}faults: [{ kill: api, after: { command: INCR } }]`);
    expect(timesOf("statement")[0]).toBeLessThan(timesOf("invoke")[0]!);
    expect(timesOf("crash")[0]).toBeGreaterThan(timesOf("invoke")[0]!);
  });
});

describe("hosts", () => {
  it.each(["http://pay.example", "http://eu.files.example", "http://localhost:9000"])("leads %s to the role", async (url) => {
    const roles = 'roles: { api: { entry: "./server.js", hosts: ["pay.example", "*.files.example", "127.0.0.1:9000"] } }';
    const { answers } = await run(`${roles}, operate: async () => (await fetch("${url}")).status`, server(0));
    expect(new Set(answers)).toEqual(new Set([200]));
  });

  it("prefers the more exact name", () => {
    const hosts = readHosts({ all: ["*.example"], mail: ["Mail.example:587"], web: ["mail.example"] });
    const found = [587, 443].map((port) => roleOfHost(hosts, "mail.example", port));
    expect([...found, roleOfHost(hosts, "a.b.example"), roleOfHost(hosts, "example")]).toEqual(["mail", "web", "all", undefined]);
  });

  it.each([
    [{ a: "pay.example" }, 'write ["pay.example"]'],
    [{ a: ["https://pay.example/v1"] }, 'write "pay.example"'],
    [{ a: ["localhost"] }, 'add the port, as in "localhost:6379"'],
    [{ a: ["x.example"], b: ["x.example"] }, "already a host name of the role a"],
  ])("refuses %j", (lists, sentence) => {
    expect(() => readHosts(lists)).toThrow(sentence);
  });
});

describe("a .env file", () => {
  const secret = "sk_test_0123456789abcdef";
  const files = {
    ".env": `\uFEFFPORT=1\r\n  \r\n  # The key\r\nexport KEY="${secret}"\r\n`,
    "server.js": `const { KEY = "none", PORT } = process.env, fs = require("fs");
      const found = fs.existsSync(".env") ? fs.readFileSync(".env", "utf8") : "no file";
      console.log("key", KEY, KEY.length, found);
      fs.writeFileSync("/data/key", KEY);
      require("http").createServer((_, r) => r.setHeader("key", KEY).end("1")).listen(PORT);`,
  };
  const withRole = (fields: string) =>
    run(`roles: { api: { entry: "./server.js", env: { PORT: "3000" }, ${fields} } }, ${operate}`, files);

  it("is not read unless it is listed itself", async () => {
    expect((await withRole('files: ["."]')).text).toContain("key none 4 no file");
  });

  it.each([
    ['envFile: ".env"', "key $KEY 24 "],
    ['files: [".env"]', 'export KEY=\\"$KEY\\"'],
  ])("reaches the program with %s, and no report", async (field, printed) => {
    const { text, answers } = await withRole(field);
    expect(answers).toContain(1);
    expect(text).toContain(printed);
    expect(text).not.toContain(secret.slice(0, 14));
  });

  it("is masked in an address, and where a text is cut", () => {
    const { mask } = new Secrets([{ KEY: secret, URL: "postgres://shop:hunter2@db/shop", PORT: "3000" }]);
    const texts = [`a ${secret.slice(0, 15)}`, `${secret.slice(5)} b`, "password hunter2 at 3000", "Authorization: Basic c2s6"];
    expect(texts.map(mask)).toEqual(["a $KEY", "$KEY b", "password $URL at 3000", "Authorization: Basic ***"]);
  });
});

it("names the node whose address is in an error of `ready`", async () => {
  const ready = 'ready() { throw Object.assign(new Error("refused by 10.0.0.1:9, not 10.0.0.10"), { isPermanent: true }); }';
  const { unknown } = await run(`${api}, ${operate}, ${ready}`, server(0));
  expect(unknown).toContain("refused by 10.0.0.1:9 (api), not 10.0.0.10");
  expect(unknown).not.toContain("10.0.0.10 (");
});
