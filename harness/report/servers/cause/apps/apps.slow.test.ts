/** The stories of hosted apps: each names its cause, and leaves out what does not matter. */

import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join, relative } from "node:path";
import { afterAll, describe, expect, it } from "vitest";
import { writeFiles } from "../../../../hosts/nodejs/testing/project.ts";
import { catalogueFor, readScenario } from "../../../../project/load.ts";
import { tracedForReport } from "../../../../run/failure/failure.ts";
import { prepare } from "../../../../run/prepare.ts";
import { inMacrotask } from "../../../../sim/tasks/drain.ts";
import { causeOf } from "../../../cause/cause.ts";
import { causeLines } from "../../../cause/lines.ts";
import { noPaint } from "../../../reporter.ts";

const registry = new URL("../../../../registry.ts", import.meta.url).href;
const released = join(import.meta.dirname, "../../../../dev/testing/released/apps");
const folder = mkdtempSync(join(tmpdir(), "seedquake-stories-"));
afterAll(() => rmSync(folder, { recursive: true }));

async function tell(file: string) {
  const catalogue = await catalogueFor(registry, [file]);
  const prepared = prepare(readScenario(file, catalogue), catalogue);
  const run = await inMacrotask(() => tracedForReport(prepared, catalogue, prepared.scenario.explicit!.seed));
  const cause = causeOf(run, prepared.workload)!;
  return {
    ...cause,
    told: cause.steps.map(({ who, text }) => `${who} ${text}`.trim()),
  };
}

/** Writes an app whose clients send their operation to the role api, and returns the file of a counterexample with these lines. */
function counterexample(
  name: string,
  servers: Readonly<Record<string, string>>,
  lines: string,
  more: Readonly<Record<string, string>> = {},
): string {
  const roles = Object.keys(servers).map((role) => `${role}: { entry: "./${role}.mjs" }`);
  const head = 'import http from "node:http"; import fs from "node:fs/promises"; import { json } from "node:stream/consumers";\n';
  writeFiles(join(folder, name), {
    ...more,
    ...Object.fromEntries(Object.entries(servers).map(([role, text]) => [`${role}.mjs`, head + text])),
    "own.app.js": `import { defineApp } from "seedquake/app";
      export default defineApp({ roles: { ${roles} }, facts: { holds: /^holds (?<tag>\\S+)/ },
        operate: async (op, { signal }) => (await fetch("http://api:3000", { method: "POST", body: JSON.stringify(op), signal })).json() });`,
    "run.yaml": `format: 2\napp: ./own.app.js\nclients: { names: [c1, c2] }\nworkload: { counter: { operations: 2, within: 1s } }\nseed: 1\n${lines}`,
  });
  return join(folder, name, "run.yaml");
}

describe("the story of an app", () => {
  it("tells a lost write in three lines, with what was expected", async () => {
    const { headline, told } = await tell(join(released, "counter.not-synced-3.yaml"));
    expect(headline).toMatch(/^c1's read returned 0, and should have returned 1: /);
    expect(told).toEqual([
      "c1 add 1 -> ok",
      expect.stringMatching(/^api loses power; .*count\.new/),
      "c1 read -> 0",
      "linearizable is violated",
    ]);
    expect(told.join()).not.toContain("power-cut-1.3");
  });

  it("keeps the name that a user gave a fault, even if it ends in a number", async () => {
    const file = join(folder, "named.yaml");
    const text = readFileSync(join(released, "counter.not-synced-3.yaml"), "utf8");
    const app = relative(folder, join(released, "../../../../../scenarios/apps/counter/counter.app.ts"));
    writeFileSync(file, text.replace("power-cut-1.3", "outage-1").replace(/^app: .*/m, `app: ${app}`));
    const { told } = await tell(file);
    expect(told[1]).toContain("(outage-1)");
  });

  it("shows both times that a job was done, and no idle poll", async () => {
    const { headline, told, nearest } = await tell(join(released, "jobs.twice-4.yaml"));
    expect(headline).toBe("c1's read returned 2, and should have returned 1: queue accepted POST /done {id: 1, by: 1} twice.");
    expect(told.filter((line) => line.includes("POST /done {id: 1"))).toHaveLength(2);
    expect(told.filter((line) => line.includes("/take"))).toEqual(Array(2).fill(expect.stringContaining("200 {id: 1")));
    expect(nearest).toBe("Without the pause, the run passes. There c1's read returns 1.");
  });

  it("draws a race side by side, each write under the request that made it", async () => {
    const api = `http.createServer(async (request, response) => {
      const { f, value } = await json(request);
      const sum = Number(await fs.readFile("sum", "utf8").catch(() => 0));
      if (f === "add") await new Promise((go) => setTimeout(go, value === 1 ? 9 : 5));
      if (value === 1) await fs.writeFile("sum", String(sum + 1));
      if (value >= 2) await fs.writeFile("sum", String(sum + value));
      response.end(String(sum));
    }).listen(3000);`;
    const plan =
      "plan:\n  - { id: o1, client: c1, at: 100ms, f: add, value: 1 }\n  - { id: o2, client: c2, at: 101ms, f: add, value: 2 }";
    const cause = await tell(counterexample("race", { api }, `network: { latency: 1ms }\nheal: 200ms\n${plan}`));
    expect(cause.headline).toMatch(/^c1's read returned 1, and should have returned 3/);
    expect(cause.nearest).toMatch(/^With the operations run sequentially, the run passes/);
    expect(causeLines({ headline: "", steps: cause.steps, race: cause.race! }, 80, noPaint).join("\n")).toMatchInlineSnapshot(`
      "                 c1: add 1                      | c2: add 2
                       -------------------------------+-------------------------------
      100.000 ms  c1   sends its request              |
      101.000 ms  c2                                  | sends its request
      109.592 ms  api                                 | writes sum (api.mjs:7)
      110.692 ms  c2                                  | gets ok
      112.569 ms  api  writes sum (api.mjs:6)         |
      113.749 ms  c1   gets ok                        |

      202.402 ms  c1   read -> 1
      202.402 ms       linearizable is violated"
    `);
  });

  it("shows the close of an idle connection that a request has crossed, and the first of two facts that disagree", async () => {
    const origin = `console.log("holds first");
      http.createServer((request, response) => {
        response.end("0");
        setTimeout(() => request.socket.end(), 200);
      }).listen(4000);`;
    const api = `http.createServer((_, response) => {
      http.get("http://origin:4000", (answer) => answer.pipe(response)).on("error", () => console.log("holds second"));
    }).listen(3000);`;
    const same = `export const invariant = { name: "same", states: "All hold the same.", monitor: (_, fail) => ({
      facts: { holds: ({ tag }, { node }) => tag === "first" || fail(node + " holds " + tag + ", where origin holds first") } }) };`;
    const plan = "plan:\n  - { id: o1, client: c1, at: 100ms, f: read }\n  - { id: o2, client: c1, at: 345ms, f: read }";
    const { told } = await tell(
      counterexample("close", { api, origin }, `network: { latency: 10ms }\ncheck: [./same.js]\nheal: 1s\n${plan}`, {
        "same.js": same,
      }),
    );
    expect(told.slice(0, -1)).toMatchInlineSnapshot(`
      [
        "origin holds {tag: first} (origin.mjs:2)",
        "c1 read -> 0",
        "c1 invokes read",
        "api sends GET / to origin on a connection that is about to be closed",
        "origin closes its connection to api, which has been idle for 200 ms",
        "api holds {tag: second} (api.mjs:3)",
      ]
    `);
  });
});
