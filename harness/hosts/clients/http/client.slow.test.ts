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
  write("s.yaml", "app: ./a.app.ts", "runs: 1");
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

it("accepts a lasting redirect in all clients, with a warning", async () => {
  const { status, said } = await runWith(redirect);
  expect(status, said).toBe(0);
  expect(said).toContain("only redirects (HTTP 302 to /login)");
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
