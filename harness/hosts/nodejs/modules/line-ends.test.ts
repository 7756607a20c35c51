import { mkdtempSync, realpathSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, expect, it } from "vitest";
import { bundleRole } from "../../apps/bundle-role.ts";
import { writeFiles } from "../testing/project.ts";

const folder = realpathSync.native(mkdtempSync(join(tmpdir(), "seedquake-line-ends-")));
afterAll(() => rmSync(folder, { recursive: true }));

/** The names of the bundles are hashes of their contents. */
async function hashesWith(codeEnd: string, dataEnd: string): Promise<string[]> {
  const project = mkdtempSync(join(folder, "project-"));
  writeFiles(project, {
    "package.json": `{${codeEnd}}`,
    "server.js": `let é;${codeEnd}é = 1;${codeEnd}`,
    "seed.csv": `a${dataEnd}`,
  });
  const { program, disk } = await bundleRole("a", join(project, "a.app.ts"), "db", { entry: "./server.js", files: ["seed.csv"] });
  return [program.name, disk.name];
}

it("gives an app the same code from a checkout with CRLF, and leaves its data as it is", async () => {
  const usual = await hashesWith("\n", "\n");
  expect(await hashesWith("\r\n", "\n")).toEqual(usual);
  expect(await hashesWith("\n", "\r\n")).toEqual([usual[0], expect.not.stringContaining(usual[1]!)]);
});
