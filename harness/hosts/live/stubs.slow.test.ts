/** `httpStub()`, `smtp()` and env files in a live run. */

import { readdirSync } from "node:fs";
import { expect, it } from "vitest";
import { blamingStubs, logDefaultResponse } from "./stubs.ts";
import { project } from "./testing/project.ts";

const { folder, write, run, read } = project();

it("leads a command and a program under Node to the stubs, and copies only the env files that are named", async () => {
  // Each node gets a link to this folder, a stub too.
  write("node_modules/.keep", "");
  write("config/plain.json", "{}");
  write("config/hidden.env", "A=hidden-secret");
  write("config/named.env", "B=named-secret");
  write(
    "node.cjs",
    'const fs = require("node:fs");',
    'require("node:http").createServer(async (_, response) => {',
    '  console.log("files:", fs.readdirSync("config").join(), fs.readFileSync("config/named.env", "utf8"));',
    '  response.end(await (await fetch("https://pay.example.test/rates")).text());',
    "}).listen(3000);",
  );
  write(
    "command.cjs",
    "const [port, pay, mail] = process.argv.slice(2);",
    'require("node:http").createServer(async (_, response) => {',
    '  const rates = await (await fetch("http://" + pay + "/rates")).text();',
    '  const socket = require("node:net").connect(mail.split(":")[1], "127.0.0.1").resume().on("close", () => response.end(rates));',
    '  socket.write("EHLO a\\r\\nMAIL FROM:<a@b>\\r\\nRCPT TO:<c@d>\\r\\nDATA\\r\\nSubject: paid\\r\\n\\r\\nhi\\r\\n.\\r\\nQUIT\\r\\n");',
    '}).listen(port, "127.0.0.1");',
  );
  write(
    "shop.app.ts",
    'import { defineApp, httpStub, smtp } from "seedquake/app";',
    "const get = async (url) => (await fetch(url)).json();",
    "export default defineApp({",
    "  roles: {",
    '    api: { entry: "./node.cjs", files: ["./config", "./config/named.env"] },',
    `    other: { ports: { http: 8000 }, cwd: ".", command: (node) => ["${process.execPath}", "command.cjs", node.port(), node.address("pay", 80), node.address("mail", 587)] },`,
    '    pay: httpStub({ hosts: ["pay.example.test"], responses: { "GET /rates": { eur: 2 } } }),',
    "    mail: smtp(),",
    "  },",
    '  ready: () => Promise.all([get("http://mail:8025/messages"), get("http://pay:8025/requests")]),',
    "  async setup() {",
    '    const rates = [await get("http://api:3000"), await get("http://other:8000")];',
    '    console.log(JSON.stringify([rates, (await get("http://mail:8025/messages")).map(({ subject }) => subject)]));',
    "  },",
    "  operate: () => 0,",
    "});",
  );
  const lines = [
    "app: ./shop.app.ts",
    "clients: 1",
    "workload: { counter: { operations: 1, within: 10ms } }",
    "check: [invariants]",
    "runs: 1",
  ];
  const { status, said } = await run(write("shop.yaml", ...lines), "--live");
  expect(status, said).toBe(0);
  const logs = readdirSync(`${folder}/reports`, { recursive: true, encoding: "utf8" })
    .filter((path) => path.endsWith(".log"))
    .map((path) => read(`reports/${path}`))
    .join("");
  expect(logs).toContain('[[{"eur":2},{"eur":2}],["paid"]]');
  expect(logs).toContain("files: named.env,plain.json B=$B");
});

it("blames a stub for a 5xx only if it has sent its default response during the request", async () => {
  const routes = `${folder}/c1.routes`;
  const lackedIn = async (status: number, sentence?: string) => {
    const response = await blamingStubs(routes, (_, send) => send())({ f: "GET /", url: "/" }, async () => {
      if (sentence !== undefined) logDefaultResponse(routes, sentence);
      return { status, raw: Buffer.alloc(0), rawHeaders: [] };
    });
    return response.lacked;
  };
  expect([await lackedIn(200, "first"), await lackedIn(500), await lackedIn(500, "second")]).toEqual([
    undefined,
    undefined,
    "second",
  ]);
});
