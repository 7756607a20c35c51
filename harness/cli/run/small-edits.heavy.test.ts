/** What `run` does between a failure of devices and its exit. On the built dist/. */

import { mkdirSync, mkdtempSync, readFileSync, rmSync, symlinkSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, expect, it } from "vitest";
import { type } from "../../dev/testing/command.ts";
import { writeFiles } from "../../hosts/nodejs/testing/project.ts";

const folder = mkdtempSync(join(tmpdir(), "seedquake-small-edits-"));
afterAll(() => rmSync(folder, { recursive: true, force: true }));
mkdirSync(join(folder, "node_modules"));
symlinkSync(join(import.meta.dirname, "../../.."), join(folder, "node_modules/seedquake"), "junction");

// A single addition makes the devices diverge. A device loses its second one altogether.
writeFiles(folder, {
  "device.mjs": `import { runNode } from "seedquake/node";
    runNode((ctx) => {
      const items = [];
      return { onRequest(request) {
        if (request.op.f === "add" && items.length === 0) items.push(request.op.item);
        ctx.reply(request, request.op.f === "read" ? items : null);
      } };
    });`,
  "notes.app.mjs": `import { defineApp } from "seedquake/app";
    export default defineApp({ roles: { device: { entry: "./device.mjs", nodes: 2 } } });`,
  "notes.yaml": "app: ./notes.app.mjs\nworkload: { edits: { operations: 10, within: 2s, mix: { add: 1 } } }\nsettle: 3s\nruns: 1",
});

async function storyOf(out: string, ...flags: string[]): Promise<string> {
  expect((await type(folder, "run", "notes.yaml", "--workers", "1", "--out", out, ...flags)).status).toBe(1);
  return readFileSync(join(folder, out, "notes-1/story.txt"), "utf8");
}

it("keeps a lost item lost, and analyses the failure only on request", async () => {
  const story = await storyOf("plain");
  expect(story).toMatch(/^lost: /);
  expect(story).toContain(" 2 operations, 0 faults");
  expect(story).toMatch(/^To analyse it: .* replay plain\/notes-1\/counterexample\.yaml --explain$/m);
  expect(story).not.toContain("What happens without each part");
  const explained = await storyOf("explained", "--futures", "1");
  expect(explained).toContain("What happens without each part");
  expect(explained).not.toContain("To analyse it");
});
