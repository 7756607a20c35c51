/** Scenarios as tests in vitest. */

import { spawnSync } from "node:child_process";
import { mkdirSync, mkdtempSync, readFileSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { pathToFileURL } from "node:url";
import { afterAll, describe, expect, it } from "vitest";
import { installSet, packageSets } from "./dev/testing/packages.ts";
import { writeFiles } from "./hosts/nodejs/testing/project.ts";

const root = join(import.meta.dirname, "..");

describe("scenarios", () => {
  const folder = mkdtempSync(join(tmpdir(), "seedquake-vitest-"));
  afterAll(() => rmSync(folder, { recursive: true, force: true }));

  it("become separate tests; a failing one prints the story and the replay command, unless it is known", () => {
    const scenario = `
description: takes the wrong one for right
protocol: lock-redis
nodes: { redis: 1, resource: 1 }
clients: 3
workload:
  lock: { operations: 20, within: 30s, lease: 5s, hold: 100ms..1s, write: resource }
faults:
  - { pause: holder, when: { fact: acquired, nth: 1..5 }, for: 3s..9s }
settle: 10s
check: [mutual-exclusion]
runs: 20
cases:
  right: { expect: valid }
  wrong: { mutant: setnx-expire-del, expect: valid }
`;
    writeFileSync(join(folder, "nap.yaml"), scenario.trimStart());
    const face = pathToFileURL(join(root, "dist/harness/vitest.js")).href;
    const code = `import { scenarios } from ${JSON.stringify(face)};\nawait scenarios(new URL("nap.yaml", import.meta.url));\n`;
    writeFileSync(join(folder, "all.test.mjs"), code);
    symlinkSync(join(root, "node_modules"), join(folder, "node_modules"));
    const env = { ...process.env, NO_COLOR: "1", VITEST: undefined };
    const args = [
      join(root, "node_modules/vitest/vitest.mjs"),
      "run",
      "--root",
      folder,
      "--reporter=json",
      "--outputFile=a.json",
    ];
    const { stderr } = spawnSync(process.execPath, args, { cwd: folder, env, encoding: "utf8" });
    const readResult = (): unknown => JSON.parse(readFileSync(join(folder, "a.json"), "utf8"));
    const result = readResult() as {
      readonly testResults: readonly {
        readonly assertionResults: readonly {
          readonly title: string;
          readonly status: string;
          readonly failureMessages: readonly string[];
        }[];
      }[];
    };
    const [right, wrong] = result.testResults[0]?.assertionResults ?? [];
    expect(right, stderr).toMatchObject({ title: "nap.right", status: "passed" });
    expect(wrong).toMatchObject({ title: "nap.wrong", status: "failed" });
    const [message] = wrong!.failureMessages;
    expect(message).toContain("mutual-exclusion is violated");
    expect(message).toMatch(/at scenario \(.*nap\.yaml:\d+:1\)/);
    const [, counterexample] = /replay {4}npx seedquake replay (\S+)/.exec(message!)!;
    expect(readFileSync(join(folder, counterexample!), "utf8")).toContain("format: 12");
    const cli = join(root, "dist/harness/cli.js");
    const replay = spawnSync(process.execPath, [cli, "replay", counterexample!], { cwd: folder, encoding: "utf8" });
    expect([replay.status, replay.stdout]).toEqual([1, expect.stringContaining("mutual-exclusion is violated")]);

    // The baseline knows one case, and the same bug in another case is new.
    const update = ["run", "nap.yaml", "--workers", "1", "--baseline", "known.json", "--update-baseline"];
    expect(spawnSync(process.execPath, [cli, ...update], { cwd: folder }).status).toBe(0);
    writeFileSync(join(folder, "nap.yaml"), `${scenario}  added: { mutant: setnx-expire-del, expect: valid }\n`);
    writeFileSync(join(folder, "all.test.mjs"), code.replace("url))", 'url), { baseline: "known.json" })'));
    spawnSync(process.execPath, args, { cwd: folder, env });
    const tests = (readResult() as typeof result).testResults[0]!.assertionResults;
    expect(tests.map(({ status }) => status)).toEqual(["passed", "passed", "failed"]);
    expect(tests[2]!.failureMessages[0]).toContain("is violated (new)");
  });

  it("run a protocol with async handlers", () => {
    const own = join(folder, "async");
    mkdirSync(own);
    const scenario = "protocol: caspaxos\nworkload: { register: { operations: 10, within: 1s } }\nruns: 3\n";
    writeFileSync(join(own, "paxos.yaml"), scenario);
    const face = pathToFileURL(join(root, "dist/harness/vitest.js")).href;
    const code = `import { scenarios } from ${JSON.stringify(face)};\nawait scenarios(new URL("paxos.yaml", import.meta.url));\n`;
    writeFileSync(join(own, "all.test.mjs"), code);
    symlinkSync(join(root, "node_modules"), join(own, "node_modules"));
    const env = { ...process.env, NO_COLOR: "1", VITEST: undefined };
    const args = [join(root, "node_modules/vitest/vitest.mjs"), "run", "--root", own];
    const { status, stdout, stderr } = spawnSync(process.execPath, args, { cwd: own, env, encoding: "utf8" });
    expect([status, stdout], stderr).toEqual([0, expect.stringMatching(/Tests +1 passed/)]);
  });

  it("run under the environment jsdom, which keeps its own classes for other tests", () => {
    const own = join(folder, "jsdom");
    installSet(packageSets.jsdom, own);
    symlinkSync(root, join(own, "node_modules/seedquake"));
    writeFiles(own, {
      "page.ts": `import { runNode } from "seedquake/node"; // ${own}, so that no translation is cached
        runNode((ctx) => ({ onRequest: (request) => ctx.reply(request, request.op.value as unknown) }));`,
      "echo.app.js":
        'import { defineApp } from "seedquake/app"; export default defineApp({ roles: { tab: { page: "./page.ts" } } });',
      "echo.yaml": "{ app: ./echo.app.js, workload: { echo: { operations: 3, within: 1s } }, runs: 1 }",
      "tests/all.test.js": `import { expect, test } from "vitest";
        import { scenarios } from "seedquake/vitest";
        const before = Uint8Array;
        await scenarios(new URL("../echo.yaml", import.meta.url));
        test("classes", () => expect(Uint8Array).toBe(before));`,
    });
    const env = { ...process.env, NO_COLOR: "1", VITEST: undefined };
    const args = ["node_modules/vitest/vitest.mjs", "run", "--environment", "jsdom"];
    const { status, stdout, stderr } = spawnSync(process.execPath, args, { cwd: own, env, encoding: "utf8" });
    expect([status, stdout], stderr).toEqual([0, expect.stringMatching(/Tests +2 passed/)]);
  });
});
