/** A baseline records seeds beyond those of its scenario, which tell a second bug from a shift of timing. */

import { afterAll, beforeEach, expect, it } from "vitest";
import { Repository } from "./contract/testing/project.ts";

const repository = new Repository();
afterAll(() => repository.remove());
beforeEach(() => {
  repository.write("package.json", '{ "type": "module" }');
  repository.write("known.json", '{ "format": 1, "failures": [] }');
});

/** Each bug shows in a share of the runs that does not depend on their timing. */
function commit(changes: string[]): void {
  const has = (change: string) => changes.includes(change);
  repository.write(
    "store.js",
    `export const protocol = {
  name: "store", description: "One server.", transport: "datagram", roles: [{ name: "server", default: 1, min: 1 }],
  workloads: ["key-value"], client: { target: "any", tryMs: 300, timeoutMs: 300, retry: false },
  tolerates: () => ({ wiped: 0 }), invariants: [], mutants: [],
  create(ctx) {
    const waiting = new Map();
    let luck, writes = 0;
    function execute({ f, key, value }) {
      if (f === "read") return ctx.disk.read(key) ?? null;
      writes++;
      if (${has("often throws")} && luck[0] < 75) throw new Error("out of space");
      if (${has("rarely throws")} && luck[3] < 2) throw new Error("bad checksum");
      if (${has("loses")} && (luck[1] < 30 || ${has("always")}) && writes === 2) return null;
      if (${has("loses another")} && luck[2] < 15 && writes === 3) return null;
      ctx.disk.write(key, value);
      if (!(${has("rarely syncs")} && [4, 5].includes(luck[3]))) ctx.disk.sync();
      return null;
    }
    return {
      onStart() {
        luck = [0, 0, 0, 0].map(() => ctx.random.integer(0, 99));
      },
      onRequest(request) {
        waiting.set(request.id, request);
        ctx.setTimer("execute " + request.id, ${has("slower") ? 11 : 10}, request.id);
      },
      onTimer: (_, id) => ctx.reply(waiting.get(id), execute(waiting.get(id).op)),
      onMessage() {},
    };
  },
};`,
  );
  repository.write(
    "store.yaml",
    `protocol: ./store.js
clients: 1
workload: { key-value: { operations: 20, within: 2s, keys: 1, mix: { read: 2, write: 1 } } }
faults: ${has("crashes") ? "[{ crash: n1, between: handlers, every: 300ms..600ms, for: 5ms }]" : "[]"}
strategy: random
runs: 30
`,
  );
}

const gate = (options = "") => repository.seedquake(`run store.yaml --workers 1 --baseline known.json ${options}`.trim());

async function record(changes: string[]): Promise<string> {
  commit(changes);
  const { status, text } = await gate("--update-baseline");
  expect(status, text).toBe(0);
  return text;
}

it("a rarer bug with the known symptom is not green, although the same commit changes a timer", async () => {
  await record(["loses"]);
  commit(["loses", "slower"]);
  expect((await gate()).status).toBe(0);
  commit(["loses", "slower", "loses another"]);
  const { status, text } = await gate();
  expect([status, text]).toEqual([3, expect.stringMatching(/has got worse in \d+ seeds that did not show it/)]);
  expect((await gate("--runs 15")).status).toBe(3);
});

it("a known bug is not worse once an error that ended most runs is fixed", async () => {
  await record(["loses", "always", "often throws"]);
  commit(["loses", "always"]);
  const { status, text } = await gate();
  expect(status, text).toBe(0);
});

it("a bug that only further seeds show is reported by the update, and is not called fixed afterwards", async () => {
  expect(await record(["loses", "rarely throws"])).toMatch(
    /one of the baseline's further seeds[\s\S]*\+ store: contract is violated/,
  );
  const { status, text } = await gate();
  expect([status, text]).toEqual([0, expect.not.stringContaining("contract")]);
  expect(await record(["rarely throws"])).toContain("1 known failure, 0 added, 1 removed");
  expect(await record([])).toContain("0 known failures");
});

it("an update reports a lost write that hides behind a known violation of its check", async () => {
  expect(await record(["loses", "crashes"])).not.toContain("further seeds");
  expect(await record(["loses", "crashes", "rarely syncs"])).toMatch(
    /one of the baseline's further seeds[\s\S]*crashes[^\n]*los/,
  );
});

it("an update at other seeds keeps a bug that only the recorded ones show", async () => {
  await record(["loses", "rarely throws"]);
  const { text } = await gate("--update-baseline --seed 1001 --runs 2");
  expect(text).not.toContain("- store: contract");
  expect(repository.read("known.json")).toContain("bad checksum");
});

it("an update records no run of --last-failed", async () => {
  commit(["loses"]);
  expect((await gate()).status).toBe(1);
  expect((await gate("--last-failed --update-baseline")).status).toBe(0);
  expect(repository.read("known.json")).not.toContain("last-failed");
});
