/** The start and the verdicts of the HTTP client, against a Node.js server in the simulation. */

import { expect, it } from "vitest";
import { project } from "../../live/testing/project.ts";

const { write, run } = project();

/** `handler` has the request `q`, the response `r`, and their number `n`. */
function runWith(handler: string, fields = "", ...options: string[]) {
  write(
    "web.mjs",
    'import { createServer } from "node:http";',
    "let n = 0;",
    `createServer((q, r) => { n++; ${handler} }).listen(80);`,
  );
  write(
    "a.app.ts",
    'import { defineApp } from "seedquake/app";',
    `export default defineApp({ roles: { web: { entry: "./web.mjs" } }, connect: "http://web/a", ${fields} });`,
  );
  write("s.yaml", "app: ./a.app.ts", "runs: 2");
  return run("s.yaml", "--shrink", "none", ...options);
}

const redirect = 'r.writeHead(302, { location: "/login?state=" + n }).end();';

it("waits for a slow first response, for 503, and for the end of a redirect", { tags: "gate" }, async () => {
  const { status, said } = await runWith(
    `if (n === 1) setTimeout(() => r.end(), 8000); else if (n < 5) r.writeHead(503).end(); else if (n < 9) ${redirect} else r.end();`,
  );
  expect(status, said).toBe(0);
  expect(said).not.toContain("redirects");
});

it("is inconclusive if the URL only redirects", async () => {
  const { status, said } = await runWith(redirect);
  expect(status, said).toBe(3);
  expect(said).toContain("only redirects (HTTP 302 to /login)");
});

it.each([
  ["a restart", 'existsSync("/data/used") && !globalThis.isFirst', 1],
  ["some time", "Date.now() - startMs > 4000", 0],
])("judges an app's own request that gets only redirects after %s", async (_cause, condition, expected) => {
  write(
    "login.mjs",
    'import { existsSync, writeFileSync } from "node:fs"; import { createServer } from "node:http";',
    'globalThis.isFirst = !existsSync("/data/used"); writeFileSync("/data/used", ""); const startMs = Date.now();',
    `createServer((q, r) => r.writeHead(${condition} ? 302 : 200, { location: "/login" }).end()).listen(80);`,
  );
  write(
    "login.app.ts",
    'import { defineApp } from "seedquake/app";',
    'export default defineApp({ roles: { web: { entry: "./login.mjs" } }, connect: "http://web/a",',
    "async operate(_op, { connection }) { await connection.request(); } });",
  );
  write("login.yaml", "app: ./login.app.ts", "faults: [{ kill: web, at: 2s, for: 100ms }]", "runs: 1");
  const { status, said } = await run("login.yaml", "--shrink", "none");
  expect(status, said).toBe(expected);
  expect(said).toMatch(expected === 1 ? /lasting-redirect is violated/ : /also without faults/);
});

it.each([
  ['r.writeHead(400).end("bad host " + n);', /found HTTP 400: bad host 1; .*#host=NAME/],
  ["setTimeout(() => r.end(), 4000);", /longer than the \d+ ms .*`clients: \{ timeout: /],
])("has no verdict with %s", async (handler, message) => {
  const { status, said } = await runWith(handler);
  expect(status, said).toBeGreaterThan(1);
  expect(said).toMatch(message);
});

it("lets an app's own operate use a URL that refuses GET", async () => {
  const operate = 'async operate(_op, { connection }) { await connection.request({ method: "POST" }); }';
  const { status, said } = await runWith('r.writeHead(q.method === "POST" ? 201 : 405).end();', operate);
  expect(status, said).toBe(0);
});

it("is refused under --live", async () => {
  expect((await runWith("r.end();", "", "--live")).said).toContain("run the app in the simulation");
});
