/** `seedquake record` between a client and a server of the test. */

import { once } from "node:events";
import { existsSync } from "node:fs";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { join } from "node:path";
import { text } from "node:stream/consumers";
import { gzipSync } from "node:zlib";
import { afterAll, beforeAll, expect, it } from "vitest";
import { secretsFor, watchForLeaks } from "../../dev/testing/secrets/leaky-project.ts";
import { project } from "../../hosts/live/testing/project.ts";
import { leaksIn } from "../../text/testing/leaks.ts";
import { type Recording, readRecording } from "../../web/races/requests/har.ts";

const own = project();
const { folder, start, read, write } = own;
const { password, token } = secretsFor(11, ["password", "token"], true);
let target: string;
const app = createServer(async (request, response) => {
  const body = JSON.stringify({ id: 7, got: await text(request) });
  if (request.url === "/login") response.writeHead(200, { "content-type": "application/json" }).end(JSON.stringify({ token }));
  else if (request.url === "/old") response.writeHead(302, { location: `${target}/wallets/7` }).end();
  else if (request.headers["accept-encoding"] === undefined)
    response.writeHead(201, { "content-type": "application/json" }).end(body);
  else response.writeHead(201, { "content-type": "application/json", "content-encoding": "gzip" }).end(gzipSync(body));
});
beforeAll(async () => {
  await once(app.listen(0, "127.0.0.1"), "listening");
  target = `http://127.0.0.1:${(app.address() as AddressInfo).port}`;
});
afterAll(() => void app.close());

async function record(file: string, visit: (origin: string) => Promise<unknown>) {
  const { child, ended } = start("record", target, "--out", file);
  const [line] = await once(child.stdout, "data");
  await visit(/http\S+/.exec(String(line))![0]).finally(() => child.kill("SIGINT"));
  return ended;
}

it("passes requests on, and writes a recording that the workload api reads", async () => {
  const { status, said } = await record("session.har", async (origin) => {
    const created = await fetch(`${origin}/wallets?a=1`, {
      method: "POST",
      body: '{"é":1}',
      headers: { authorization: "Bearer t" },
    });
    expect(await created.json()).toEqual({ id: 7, got: '{"é":1}' });
    expect((await fetch(`${origin}/old`)).url).toBe(`${origin}/wallets/7`);
    await (await fetch(`${origin}/pictures`, { method: "POST", body: new Uint8Array([255, 254]) })).text();
  });
  expect({ status, said }).toEqual({ status: 0, said: expect.stringContaining("wrote session.har with 3 requests") });
  expect(said).toContain("POST /pictures 201 (not recorded: its body is binary");
  expect((readRecording(JSON.parse(read("session.har"))) as Recording).exchanges).toMatchObject([
    {
      request: { url: "/wallets?a=1", text: '{"é":1}', headers: { authorization: "Bearer t" } },
      response: { status: 201, body: { id: 7 } },
    },
    { response: { status: 302 } },
    { request: { f: "GET /wallets/7" } },
  ]);
});

it("stores no credential, and runs with the password from the environment and the token of each run", async () => {
  const { said } = await record("login.har", async (origin) => {
    const post = async (path, body, headers = {}) =>
      (await fetch(origin + path, { method: "POST", body: JSON.stringify(body), headers })).text();
    await post("/login", { password });
    await post("/members", { name: "ida" }, { authorization: `Bearer ${token}` });
  });
  expect(said).toContain("SEEDQUAKE_PASSWORD: password in POST /login");
  expect(leaksIn(said + read("login.har"), `${password} ${token}`)).toEqual([]);

  write(
    "server.js",
    `import { createServer } from "node:http"; import { text } from "node:stream/consumers";
    const token = crypto.randomUUID(), names = [];
    createServer(async (request, response) => {
      const { password, name } = JSON.parse((await text(request)) || "{}");
      const send = (status, data) => response.writeHead(status, { "content-type": "application/json" }).end(JSON.stringify(data));
      if (request.url === "/login" && password === "${password}") return send(200, { token });
      if (request.headers.authorization !== "Bearer " + token) return send(401, {});
      if (names.includes(name)) return send(409, {});
      await new Promise((done) => setTimeout(done, 5));
      send(201, { count: names.push(name) });
    }).listen(3000);`,
  );
  write(
    "s.app.js",
    'import { defineApp } from "seedquake/app";',
    'export default defineApp({ roles: { api: { entry: "./server.js" } } });',
  );
  write("s.yaml", "app: ./s.app.js", "clients: 2", "runs: 1", "workload: { api: { har: ./login.har } }");
  const run = "run s.yaml --workers 1 --shrink none --bail";
  expect(await watchForLeaks(own, { password })(run, 2)).toContain("set SEEDQUAKE_PASSWORD in the environment");
  expect(await watchForLeaks(own, { password }, { SEEDQUAKE_PASSWORD: password })(run, 1)).toContain("as-if-serial is violated");
});

it("leaves no file if nothing was recorded", async () => {
  expect(await record("empty.har", async () => {})).toEqual({
    status: 2,
    said: expect.stringContaining("no request was recorded"),
  });
  expect(existsSync(join(folder, "empty.har"))).toBe(false);
});

it("refuses an address that is not http, and a file that exists", async () => {
  expect((await start("record", target.replace("http", "https")).ended).said).toContain(
    "expected the http address of an app on this machine",
  );
  expect((await start("record", target, "--out", write("mine.har", "mine")).ended).said).toContain("found one that exists");
  expect(read("mine.har")).toBe("mine\n");
});
