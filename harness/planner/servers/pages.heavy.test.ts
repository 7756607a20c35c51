/** The search of an app with pages. */

import { expect, it } from "vitest";
import { runPage } from "../../hosts/browser/testing/pages.ts";
import { inMacrotask } from "../../sim/tasks/drain.ts";
import { itemOf } from "../common/groups.ts";

/** The faults of 44 seeds, for a page that writes and takes no lock. */
async function plans(faults: readonly (object | string)[]) {
  const page = "setInterval(() => localStorage.setItem('time', Date.now()), 200);";
  const { prepared } = await runPage({ page, role: { tabs: 2 }, faults, scenario: { strategy: "mixture" } });
  return inMacrotask(() => Array.from({ length: 44 }, (_, i) => prepared.plan(i + 1).faults));
}

it("gives most runs few items, and aims many faults of some runs at a fact that the page states", async () => {
  const all = await plans(["tolerated", { name: "listed", hide: "tab1", at: "1s", for: "1s" }]);
  const itemCounts = all.map((faults) => new Set(faults.map(({ id }) => itemOf(id))).size);
  expect(itemCounts.filter((count) => count <= 9).length).toBeGreaterThanOrEqual(36);
  expect(Math.max(...itemCounts)).toBeGreaterThan(9);
  const aimedAt = (fact: string): number =>
    all.filter((faults) => faults.filter(({ id, moment }) => id.includes(fact) && moment?.name === fact).length >= 6).length;
  expect(aimedAt("storage-commit")).toBeGreaterThanOrEqual(10);
  expect(aimedAt("page-load")).toBeGreaterThan(0);
  expect(aimedAt("lock-grant")).toBe(0);
  expect(all.filter((faults) => !faults.some(({ id }) => id === "listed"))).toEqual([]);
  expect(all.filter((faults) => new Set(faults.map(({ id }) => id)).size < faults.length)).toEqual([]);
}, 60_000);

it("gives each later fault that waits for a load a reload to wait for", async () => {
  const waits = (await plans(["tolerated"])).flatMap((faults) => {
    const reloadsUs = faults.flatMap(({ fault, moment, atUs }) => (fault === "terminate" && moment === undefined ? atUs : []));
    return faults.flatMap(({ moment }) =>
      moment?.name === "page-load" && moment.fromUs ? reloadsUs.includes(moment.fromUs) : [],
    );
  });
  expect(waits.length).toBeGreaterThanOrEqual(5);
  expect(waits).not.toContain(false);
}, 60_000);

it.each([
  ["beside tabs", { page: "./page.js", tabs: 2 }, {}, []],
  ["with `persistent: false` beside devices", { entry: "./page.js", nodes: 2 }, { persistent: false }, ["persistence"]],
])(
  "plans no restart of a server %s",
  async (_, replica, ofServer, supports) => {
    const page = `import { runNode } from "seedquake/node";
    runNode((ctx) => ({ onRequest: (request) => fetch("http://server:3000").then(() => ctx.reply(request, []), () => {}) }));`;
    const server = 'import { createServer } from "node:http"; createServer((_, response) => response.end()).listen(3000);';
    const roles = { tab: replica, server: { entry: "./server.js", ...ofServer } };
    const files = {
      "test.app.js": `import { defineApp } from "seedquake/app"; export default defineApp(${JSON.stringify({ roles })});`,
    };
    const scenario = {
      workload: { edits: { operations: 6, within: "2s" } },
      check: undefined,
      strategy: undefined,
      settle: "1s",
      supports,
    };
    const { prepared } = await runPage({ page, server, files, faults: ["tolerated"], scenario });
    const all = await inMacrotask(() => Array.from({ length: 2_000 }, (_, i) => prepared.plan(i + 1).faults).flat());
    const restarts = all.filter(({ fault }) => ["kill", "terminate", "close", "power-cut"].includes(fault));
    expect(restarts.length).toBeGreaterThan(2_000);
    // The facts of pages are the only targets that are chosen in the run, and a server states none.
    const mayStrikeServer = (params: object): boolean =>
      !/"tab\d"|commit"|"page-load"|"lock-grant"/.test(JSON.stringify(params)) || JSON.stringify(params).includes('"server"');
    expect(restarts.filter(({ params }) => mayStrikeServer(params)).slice(0, 5)).toEqual([]);
  },
  120_000,
);
