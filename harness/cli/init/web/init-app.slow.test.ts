/** `init` on a small server: what it writes, and what its trial run reports. */

import { spawnSync } from "node:child_process";
import { mkdtempSync, readdirSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterEach, beforeEach, describe, expect, it } from "vitest";
import { parse } from "yaml";
import { writeFiles } from "../../../hosts/nodejs/testing/project.ts";
import { testKindNames } from "../../../web/races/test-kinds.ts";
import { namedServer } from "../init-app.ts";
import { withoutSucceeded } from "../summary.ts";

const cli = join(import.meta.dirname, "../../../../dist/harness/cli.js");
let project: string;
beforeEach(() => {
  project = mkdtempSync(join(tmpdir(), "init-app-"));
});
afterEach(() => rmSync(project, { recursive: true }));

const server = (more: string): string => `import { createServer } from "node:http";
  const answers = { "POST /items": [201, {}], "GET /items": [200, []], ${more} };
  createServer((request, response) => {
    const [status, body] = answers[request.method + " " + request.url] ?? [404, {}];
    response.writeHead(status, { "content-type": "application/json" }).end(JSON.stringify(body));
  }).listen(8080);`;

function initApp(text: string, expectedStatus = 0, time = "10m"): string {
  writeFiles(project, { "package.json": "{}", "src/server.ts": text });
  const options = { cwd: project, encoding: "utf8", env: { ...process.env, NO_COLOR: "1" } } as const;
  const { status, stdout, stderr } = spawnSync(
    process.execPath,
    [cli, "init", "--app", "src/server.ts", "--no-search", "--time", time],
    options,
  );
  expect(status, stderr).toBe(expectedStatus);
  return stdout.replace(/\s+/g, " ");
}

const text = (file: string): string => readFileSync(join(project, "scenarios", file), "utf8");

describe("seedquake init --app", () => {
  it("finds the schema that a server offers, writes two files and nothing else, and says what its trial run did", () => {
    const responses = { 200: { description: "" } };
    const paths = {
      "/items": { get: { responses }, post: { responses: { 201: { description: "" } } } },
      "/admin": { get: { responses }, post: { responses } },
    };
    const schema = JSON.stringify({ openapi: "3.0.0", info: { title: "", version: "" }, paths });
    const said = initApp(server(`"GET /openapi.json": [200, ${schema}], "POST /admin": [401, {}]`));
    expect(readdirSync(project).sort()).toEqual(
      ["package.json", "scenarios", "src"].concat(readdirSync(project).filter((name) => name === "node_modules")).sort(),
    );
    expect(readdirSync(join(project, "scenarios")).sort()).toEqual(["server.app.ts", "server.yaml"]);
    expect(text("server.app.ts")).toContain('entry: "../src/server.ts"');
    expect(parse(text("server.yaml")).workload.api).toEqual({
      openapi: "/openapi.json",
      also: testKindNames,
      allow: ["extra-rows", "status-differences"],
    });
    expect(said).toContain("server: src/server.ts, on port 8080");
    expect(said).toMatch(/these succeeded: .*POST \/items .*POST \/admin .*401/);
    expect(said).toContain("not tested yet GET /admin: never succeeded");
    expect(said).toContain("next: npx seedquake run scenarios/server.yaml");
  });

  it("makes up a variable that the server needs, and asks for a document where it finds no routes", () => {
    const said = initApp(`if (!process.env.SITE_URL) throw new Error("SITE_URL is not set");\n${server("")}`);
    expect(said).toContain("made-up values: SITE_URL");
    expect(said).toContain("works the server starts");
    expect(said).toContain("no routes were found");
  });

  it("says why a server does not start", () => {
    expect(initApp('throw new Error("no licence");', 3)).toMatch(/still needed api threw .*no licence \(src\/server\.ts:1\)/);
  });

  it("says that a server never listens", () => {
    expect(initApp("setInterval(() => {}, 60_000);", 3)).toContain("api never listens on a port");
  });

  it("stops a start that never ends when the time is up", () => {
    expect(initApp("for (;;);", 3, "1s")).toContain(
      "the time was up the server had not started yet; run init again with a longer",
    );
  });

  it("fails with the likely causes if the server has no write", () => {
    const schema = JSON.stringify({ openapi: "3.0.0", paths: { "/items": { get: { responses: {} } } } });
    expect(initApp(server(`"GET /openapi.json": [200, ${schema}]`), 3)).toMatch(
      /error: the server has no route that writes.*`files`/,
    );
  });

  it("asks for nothing that has succeeded in the trial run", () => {
    const needed = ["POST /a\ngot 409", "POST /b, POST /c: denied\ngot 403"];
    expect(withoutSucceeded(needed, ["POST /a", "POST /c"])).toEqual(["POST /b: denied\ngot 403"]);
  });

  it("overwrites nothing", () => {
    writeFiles(project, { "src/server.ts": "", "scenarios/server.app.ts": "", "scenarios/server.yaml": "" });
    expect(() => namedServer("src/server.ts", project)).toThrow(
      /found scenarios\/server\.app\.ts and scenarios\/server\.yaml; rename/,
    );
  });

  it.each([
    ["src/sever.ts", "nothing there"],
    ["src", "a folder"],
  ])("refuses %s in a sentence", (entry, what) => {
    writeFiles(project, { "src/server.ts": "" });
    expect(() => namedServer(entry, project)).toThrow(
      `expected the first file of a server, such as src/server.ts, or an executable, found ${what}`,
    );
  });
});
