/** A Prisma 6 app and a Next.js app under the app file that `init` writes: the lost update is found, and the corrected twin holds. */

import { execFileSync } from "node:child_process";
import { cpSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, expect, it } from "vitest";
import { installSet, packageSets } from "../../../dev/testing/packages.ts";
import { writeFiles } from "../../../hosts/nodejs/testing/project.ts";
import { catalogueFor, readCases } from "../../../project/load.ts";
import { prepare } from "../../../run/prepare.ts";
import { runOnce, runTraced } from "../../../run/simulate.ts";
import { inMacrotask } from "../../../sim/tasks/drain.ts";
import { appText, helperTexts } from "../app-text.ts";
import { findServer } from "../server.ts";
import { firstConfig } from "../start/config.ts";
import { readCodebase } from "../survey/codebase.ts";

const registry = new URL("../../../registry.ts", import.meta.url).href;
const root = mkdtempSync(join(tmpdir(), "frameworks-"));
afterAll(() => rmSync(root, { recursive: true }));

beforeAll(() => {
  cpSync(join(import.meta.dirname, "../../../dev/testing/fixtures/frameworks"), root, { recursive: true });
  installSet(packageSets.frameworks, root);
});

/** `tool`: the command that builds the app. `fields`: how it serves the workload `counter`. Returns a traced run of the corrected app. */
async function expectLostUpdate(name: string, tool: readonly string[], fields: string, smtp: readonly string[] = []) {
  const project = join(root, name);
  // Prisma would download its native engines unless these variables name a file.
  const none = join(root, "empty");
  writeFileSync(none, "");
  const quiet = { CHECKPOINT_DISABLE: "1", NEXT_TELEMETRY_DISABLED: "1", NODE_ENV: "production" };
  const env = { ...process.env, ...quiet, PRISMA_QUERY_ENGINE_LIBRARY: none, PRISMA_SCHEMA_ENGINE_BINARY: none };
  execFileSync(process.execPath, [join(root, "node_modules", tool[0]!), ...tool.slice(1)], { cwd: project, env, stdio: "pipe" });

  const server = findServer(project, readCodebase(project))!;
  const first = firstConfig(server.base, server.survey);
  const config = { ...first, hosts: { ...first.hosts, smtp } };
  writeFiles(join(project, "scenarios"), {
    ...Object.fromEntries(helperTexts(server, config)),
    "a.app.ts": appText(server, config, fields),
    "a.yaml": `app: ./a.app.ts\nclients: 3\nworkload: { counter: { operations: 9, within: 200ms } }\nstrategy: random\ncases: { wrong: {}, fixed: { env: { FIXED: "1" } } }\n`,
  });
  const file = join(project, "scenarios/a.yaml");
  const catalogue = await catalogueFor(registry, [file]);
  const [wrong, fixed] = readCases(file, catalogue).map((scenario) => prepare(scenario, catalogue));
  expect((await inMacrotask(() => runOnce(wrong!, 1))).violation?.family).toBe("linearizable");
  const run = await inMacrotask(() => runTraced(fixed!, 1, { sites: false }));
  expect([run.verdict, run.operations.ok]).toEqual(["valid", 9]);
  expect((await inMacrotask(() => runOnce(fixed!, 1))).digest).toBe(run.digest);
  return run;
}

const counter = (read: string, add: string, field: string): string => `
  async operate({ f, value }, { signal }) {
    if (f === "read") return (await (await fetch("http://api:3000${read}", { signal })).json()).${field};
    const init = { method: "POST", headers: { "content-type": "application/json" }, body: JSON.stringify({ by: value }), signal };
    if (!(await fetch("http://api:3000${add}", init)).ok) throw new Error("refused");
  },
`;

it("runs Prisma 6 with the tables of its schema, and nodemailer with the sink", async () => {
  const setup = `async setup({ first }) {
    const create = () => fetch("http://api:3000/posts", { method: "POST" });
    if (!first && [(await create()).status, (await create()).status].join() !== "200,409") throw new Error("no unique title");
    return true;
  },`;
  const fields = setup + counter("/posts/1", "/posts/1/likes", "likes");
  const { trace } = await expectLostUpdate("prisma", ["prisma/build/index.js", "generate"], fields, ["smtp.gmail.com"]);
  expect(trace).toContainEqual(
    expect.objectContaining({ name: "accepts mail to editor@example.com", data: { subject: "A new post" } }),
  );
});

it("runs Next.js from its build, with middleware that reads the clock", async () => {
  await expectLostUpdate("next", ["next/dist/bin/next", "build", "--no-lint"], counter("/api/visits", "/api/visits", "count"));
});
