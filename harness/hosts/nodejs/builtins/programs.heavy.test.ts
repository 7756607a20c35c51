/** Whole programs that use TLS, node:cluster, a transport of pino or a folder of SQL, as back ends do. */

import { execFileSync } from "node:child_process";
import { mkdirSync, mkdtempSync, rmSync, symlinkSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, expect, it } from "vitest";
import { logLines } from "../../../report/failure/log.ts";
import { runTraced } from "../../../run/simulate.ts";
import { inMacrotask } from "../../../sim/tasks/drain.ts";
import type { AppRole } from "../../common/define.ts";
import { roleFor } from "../../common/hosts.ts";
import { prepareFile, printedBy, writeFiles, writeIdleScenario } from "../testing/project.ts";

const top = mkdtempSync(join(tmpdir(), "programs-"));
afterAll(() => rmSync(top, { recursive: true }));

let made = 0;
function project(files: Readonly<Record<string, string>>): string {
  const folder = join(top, String(++made));
  writeFiles(folder, { "package.json": "{}", ...files });
  return folder;
}
const printed = async (folder: string, role?: Partial<AppRole>): Promise<string[]> =>
  (await printedBy(folder, { entry: "./main.mjs", ...role })).filter((line) => !line.startsWith("listens on"));

it("https, fetch and tls reach servers that take them for encrypted", async () => {
  const main = `import https from "node:https"; import tls from "node:tls"; import net from "node:net";
    import { once } from "node:events"; import { text } from "node:stream/consumers";
    https.createServer({ key: "none" }, (q, r) => r.end(q.headers.host + " " + q.socket.encrypted)).listen(8443);
    tls.createServer({}, (socket) => socket.end("secure " + (socket instanceof tls.TLSSocket))).listen(465);
    console.log(await text((await once(https.get("https://pay.example/"), "response"))[0]));
    console.log(await (await fetch("https://pay.example/")).text());
    const direct = tls.connect(465, "pay.example", { servername: "pay.example" });
    await once(direct, "secureConnect");
    console.log(direct.authorized, await text(direct));
    const socket = net.connect(465, "pay.example");
    console.log(socket instanceof tls.TLSSocket);
    const upgraded = tls.connect({ socket }, async () => console.log(await text(upgraded)));`;
  expect(await printed(project({ "main.mjs": main }), { hosts: ["pay.example"] })).toEqual([
    "pay.example true",
    "pay.example true",
    "true secure true",
    "false",
    "secure true",
  ]);
});

it("what wraps the server of http leaves that of https alone, as OpenTelemetry expects", async () => {
  const main = `import http from "node:http"; import https from "node:https";
    http.Server.prototype.emit = function wrapped() {};
    console.log(https.Server.prototype.emit.name); setInterval(() => {}, 1e6);`;
  expect(await printed(project({ "main.mjs": main }))).toEqual(["emit"]);
});

it("fetch tells its diagnostics channels what it tells them in Node, and sends the header that they add", async () => {
  const main = `import { subscribe } from "node:diagnostics_channel"; import { once } from "node:events"; import http from "node:http";
    subscribe("undici:request:create", ({ request }) => request.addHeader("traceparent", "00-1"));
    for (const stage of ["create", "headers", "trailers", "error"])
      subscribe("undici:request:" + stage, ({ request, response, error }) =>
        console.log(stage, request.method, request.path, response?.statusCode, error?.code));
    const server = http.createServer((q, r) => q.url === "/cut" ? r.destroy() : r.end(q.headers.traceparent));
    await once(server.listen(0, "127.0.0.1"), "listening");
    const origin = "http://127.0.0.1:" + server.address().port;
    console.log(await (await fetch(origin + "/a?b", { method: "PUT" })).text());
    console.log(await fetch(origin + "/cut").catch((error) => error.message));
    if (process.argv[2] === "once") server.close();`;
  const folder = project({ "main.mjs": main });
  const real = execFileSync(process.execPath, ["main.mjs", "once"], { cwd: folder, encoding: "utf8", env: {} });
  expect(real).toContain("00-1");
  expect(await printed(folder)).toEqual(real.trimEnd().split("\n"));
});

it.each([
  ["api.stripe.com", 443, 'stripe: { entry: "./fake-stripe.js", hosts: ["api.stripe.com"] }'],
  ["smtp.mail.example", 587, 'mail: smtp({ hosts: ["smtp.mail.example"] })'],
  ["db.shop.example", 5432, 'db: postgres({ hosts: ["db.shop.example"] })'],
  ["store", 6379, "store: redis()"],
  ["127.0.0.1", 6379, 'cache: redis({ hosts: ["127.0.0.1:6379"] })'],
])("shows the role that %s:%d lacks", (host, port, role) => {
  expect(roleFor(host, port)).toBe(role);
});

it("a primary and its worker print what they print in Node", async () => {
  const main = `import cluster from "node:cluster"; import { createServer } from "node:http";
    let loads = 1;
    if (cluster.isPrimary) {
      loads++;
      process.env.INHERITED = "yes";
      const worker = cluster.fork({ OWN: "also" });
      cluster.on("listening", () => worker.send({ job: 4 }));
      cluster.on("message", (from, message) => { console.log(from.id, JSON.stringify(message)); if (process.argv[2]) worker.kill(); });
    } else {
      process.on("message", ({ job }) => process.send([job, loads, cluster.isWorker, cluster.worker.id, process.env.INHERITED, process.env.OWN]));
      createServer().listen(0, "127.0.0.1");
    }`;
  const folder = project({ "main.mjs": main });
  const real = execFileSync(process.execPath, [join(folder, "main.mjs"), "ends"], { encoding: "utf8" });
  expect(real).toBe('1 [4,1,true,1,"yes","also"]\n');
  expect(await printed(folder)).toEqual([real.trim()]);
});

it("a transport of pino gets every line, and a program that exits at once loses none", async () => {
  const folder = project({
    "main.mjs": `import pino from "pino";
      const log = pino({ base: null, timestamp: false, transport: { target: "./shout.mjs", options: { mark: "!" } } });
      log.info("early");
      if (process.argv[2]) process.exit();
      setTimeout(() => log.info("late"), 50);`,
    "shout.mjs": `import { Writable } from "node:stream";
      export default ({ mark }) => new Writable({ write(line, _, done) { console.log(JSON.parse(line).msg + mark); done(); } });`,
  });
  mkdirSync(join(folder, "node_modules"));
  symlinkSync(join(import.meta.dirname, "../../../../node_modules/pino"), join(folder, "node_modules/pino"), "junction");
  expect(await printed(folder)).toEqual(["early!", "late!"]);
  expect(await printed(folder, { args: ["exit"] })).toEqual(['{"level":30,"msg":"early"}']);
});

it("a setup with arguments finds the project's migrations without a list", async () => {
  const folder = project({
    "db/migrations/1.sql": "create table a",
    "migrate.mjs": `import fs from "node:fs";
      const names = fs.readdirSync("db/migrations").filter((name) => name.endsWith(".sql"));
      fs.writeFileSync("/data/done", process.argv[2] + " " + fs.readFileSync("db/migrations/" + names[0]));`,
    "main.mjs": 'import fs from "node:fs"; console.log(fs.readFileSync("/data/done", "utf8"));',
  });
  expect(await printed(folder, { setup: { entry: "./migrate.mjs", args: ["up"] } })).toEqual(["up create table a"]);
});

async function runOf(main: string) {
  const prepared = await prepareFile(writeIdleScenario(project({ "main.cjs": main }), { entry: "./main.cjs" }));
  return inMacrotask(() => runTraced(prepared, 1));
}

const serving = (onError: string): string => `require("node:http").createServer((_, response) => {
    try { require("@shop/absent") } catch (error) { ${onError} }
  }).listen(8080, () => fetch("http://localhost:8080/"))`;

it("a missing package that a successful request complains about does not prevent a verdict", async () => {
  expect((await runOf(serving("console.error(error); response.end()"))).verdict).toBe("valid");
});

it.each([
  ["is printed before a 500", serving("console.error(error); response.writeHead(500).end()")],
  ["is printed after a 500", serving("response.writeHead(500).end(); setImmediate(() => console.error(error))")],
  ["is in the body of a 500", serving("response.writeHead(500).end(JSON.stringify({ message: error.message }))")],
  ["is not caught", 'require("@shop/absent/lib")'],
  ["is imported later", 'setTimeout(() => import(["@shop", "absent"].join("/")), 50)'],
  ["is reworded", 'try { require("@shop/absent") } catch { throw new Error("Please install @shop/absent.") }'],
  ["is printed before an exit", 'try { require("@shop/absent") } catch (error) { console.error(error); process.exit(1) }'],
])("a missing package whose error %s gives no verdict", async (_, main) => {
  expect(await runOf(main)).toMatchObject({
    unknownCode: "cannot-host",
    unknown: expect.stringMatching(/main\.cjs imports; run: npm install @shop\/absent$/),
  });
});

it("a crash after an optional package was not found is a violation, and its listeners are in the log", async () => {
  const run = await runOf(`try { require("optional") } catch {}
    process.on("uncaughtExceptionMonitor", (error, origin) => console.log(origin, error.message));
    process.on("exit", (code) => console.log("exit", code));
    setTimeout(() => { throw new Error("missing row") }, 5);`);
  expect(run.violation?.sentence).toMatch(/^app died of an uncaught error: Error: missing row/);
  expect(logLines(run)).toMatch(/"uncaughtException missing row".*\n.*"exit 1".*\n.*"violation"/);
});
