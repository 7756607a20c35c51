/** The routes that `init` recommends are those of the manual. */

import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, it, onTestFinished } from "vitest";
import { readPage } from "../../dev/testing/transcripts.ts";
import { libraryRoutes, recommendRoutes } from "./routes.ts";

function adviceFor(manifest: object, files: Record<string, string> = {}): string {
  const folder = mkdtempSync(join(tmpdir(), "seedquake-routes-"));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  writeFileSync(join(folder, "package.json"), JSON.stringify(manifest));
  for (const [name, text] of Object.entries(files)) writeFileSync(join(folder, name), text);
  return recommendRoutes(folder).join("\n");
}

it("recommends the guide to sync engines for a sync client", () => {
  const advice = adviceFor({ devDependencies: { yjs: "13", vite: "8" } });
  expect(advice).toMatch(/^recommended for yjs: .*\n {2}node_modules\/seedquake\/docs\/guides\/sync-engines\.md\n$/);
});

it("recommends both guides to a project with both kinds of library", () => {
  const advice = adviceFor({ dependencies: { bullmq: "6", rxdb: "17", "pg-boss": "12" } });
  expect(advice.match(/for [^:]+|guides\/.*/g)).toEqual([
    "for rxdb",
    "guides/sync-engines.md",
    "for bullmq, pg-boss",
    "guides/workflows.md",
  ]);
});

it("recommends the guide to web apps for a Vite app whose server gets the draft", () => {
  const manifest = { devDependencies: { vite: "8" } };
  const server = { "server.js": 'require("node:http").createServer(() => {}).listen(3000);' };
  expect(adviceFor(manifest, { "index.html": "", ...server })).toMatch(/^recommended for vite: .*\n.*web-apps\.md\n$/);
  expect(adviceFor(manifest, { "index.html": "" })).toBe("");
});

it("leaves a Vite app with a sync client to the draft of its page", () => {
  expect(adviceFor({ devDependencies: { yjs: "13", vite: "8" } }, { "index.html": "" })).toBe("");
});

it("recommends nothing for other packages", () => {
  expect(adviceFor({ name: "bullmq", dependencies: { express: "5", "bullmq-like": "1" } })).toBe("");
});

it("recommends only routes of the manual's first table, which has one route in each row", () => {
  const [, rows] = /^\| I have \|.*\n.*\n((?:\|.*\n)+)/m.exec(readPage("docs/README.md"))!;
  const routes = rows!
    .trim()
    .split("\n")
    .map((row) => /^\|[^|[]+\| \[[^\]]+\]\(([^)]+)\) \| (?:yes|no) \|$/.exec(row)?.[1]);
  expect(routes).not.toContain(undefined);
  expect(routes).toEqual(expect.arrayContaining(libraryRoutes.map(({ guide }) => guide)));
});
