/** What the report of a run that was not shrunk says about a service worker. */

import { beforeAll, expect, test } from "vitest";
import { causeOf } from "../../../../report/cause/cause.ts";
import { withEndsAtRestarts } from "../../../../report/cause/faults/crash.ts";
import { edits } from "../../../../workloads/edits/index.ts";
import { runPage } from "../../testing/pages.ts";

const page = `import { runNode } from "seedquake/node";
  navigator.serviceWorker.register("/sw.js");
  const { active } = await navigator.serviceWorker.ready;
  setInterval(() => active.postMessage(""), 200);
  runNode((ctx) => ({
    async onRequest(request) {
      if (request.op.f === "add") active.postMessage(request.op.item);
      ctx.reply(request, await (await fetch("/")).json());
    },
  }));`;
// The server takes a second, and forgets a request whose connection has closed.
const server = `import { createServer } from "node:http"; import { text } from "node:stream/consumers"; const items = [];
  createServer(async (request, response) => {
    if (request.method === "GET") return response.end(JSON.stringify(items));
    const item = await text(request), timer = setTimeout(() => response.end(String(items.push(item))), 1000);
    response.on("close", () => clearTimeout(timer));
  }).listen(3000);`;
const files = {
  "public/sw.js": 'onmessage = (event) => event.data && event.waitUntil(fetch("/", { method: "POST", body: event.data }));',
};

let result: Awaited<ReturnType<typeof runPage>>;
beforeAll(async () => {
  const later = [4, 5, 6, 7, 8, 9].map((seconds) => ({ kill: "service-worker", at: `${seconds}s`, for: "1ms" }));
  const faults = [{ kill: "service-worker", at: "1500ms", for: "1ms" }, ...later, { close: "tab", at: "3s", for: "1s" }];
  const plan = { workload: { edits: { operations: 4, within: "1400ms", mix: { add: 1 } } }, check: undefined, settle: "3s" };
  result = await runPage({ page, server, files, faults, scenario: plan });
});

test("the story has the kill that lost the edit, and names the worker as its sender", () => {
  const { run } = result;
  expect(run.violation?.sentence).toMatch(/^lost: /);
  const steps = causeOf(run, edits, undefined, true)!.steps.map(
    ({ atUs, who, text }) => `${Math.round(atUs / 1_000)} ${who} ${text}`,
  );
  expect(steps).toContain("1500 profile1's service worker sw.js is killed");
  expect(steps).toContainEqual(expect.stringMatching(/ profile1's service worker sw\.js sends POST \/ /));
  expect(steps.filter((step) => /tab sends POST|POST .* from tab/.test(step))).toEqual([]);
});

test("a close ends when its tab loads again, and not at the heal", () => {
  const endsOf = (trace: typeof result.run.trace): number[] =>
    trace.flatMap((one) =>
      one.kind === "fault" && one.fault === "close" && one.phase === "end" ? Math.round(one.atUs / 1e6) : [],
    );
  expect([result.run.trace, withEndsAtRestarts(result.run.trace)].map(endsOf)).toEqual([[9], [4]]);
});
