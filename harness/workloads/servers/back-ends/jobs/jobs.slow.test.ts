/** Jobs whose steps come long after their submits, through the command line. The server keeps a mark on disk for each step. */

import { mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, expect, it } from "vitest";
import { type } from "../../../../dev/testing/command.ts";
import { writeFiles } from "../../../../hosts/nodejs/testing/project.ts";

const folder = mkdtempSync(join(tmpdir(), "jobs-"));
afterAll(() => rmSync(folder, { recursive: true }));

writeFiles(folder, {
  "package.json": '{ "type": "module" }',
  "a.app.js": `import { defineApp, httpStub } from "seedquake/app";
    export default defineApp({
      roles: {
        api: { entry: "./server.js" },
        provider: httpStub({ hosts: ["pay.test"], effects: { charged: "POST /charges", shipped: "POST /shipments", noted: "POST /notes/:order" }, responses: { "PUT /mails": {} } }),
      },
      async operate({ f, job }, { signal }) {
        const response = await fetch("http://api:3000/" + (job ?? ""), { method: f === "done" ? "GET" : "POST", signal });
        if (f === "done") return response.json();
      },
    });`,
  "server.js": `import fs from "node:fs";
    import http from "node:http";
    const { SLEEP = 600000, POLL, NO_KEY, DROP, MAIL, LEASE = 0, NEW_KEY, DEAF, ATTEMPTS, NOTE, SWEEP, POLLERS = 1, LAZY, JITTER = 0, CHORE, RENEWS, VOLATILE, WATCHDOG } = process.env;
    const wait = (ms) => new Promise((done) => setTimeout(done, ms));
    const marks = (kind) => fs.readdirSync("/data").map((name) => name.split("-")).filter(([own]) => own === kind);
    const mark = (name) => { fs.writeFileSync("/data/" + name, ""); fs.fsyncSync(fs.openSync("/data", "r")); };
    async function step(path, order, method = "POST", below = "") {
      const headers = NO_KEY === path ? {} : { "idempotency-key": path + order };
      while (!fs.existsSync("/data/" + path + "-" + order)) {
        const request = { method, headers, body: JSON.stringify({ order }), signal: AbortSignal.timeout(1000) };
        const { ok, status } = await fetch("https://pay.test/" + path + below, request).catch(() => ({}));
        if (NEW_KEY && status === 409) headers["idempotency-key"] += "x";
        // The step counts as done, and only this process knows that it must be retried.
        if (VOLATILE && status === 503) return mark(path + "-" + order), wait(5000).then(() => (fs.rmSync("/data/" + path + "-" + order), step(path, order)));
        if (ok) mark(path + "-" + order);
        else await wait(200);
      }
    }
    const isDeaf = DEAF && marks("order").length > 0;
    async function drive(order, dueAt) {
      if (isDeaf) return;
      if (ATTEMPTS && !fs.existsSync("/data/charges-" + order)) {
        const attempts = marks("attempt").filter(([, own]) => own === String(order)).length;
        if (attempts >= Number(ATTEMPTS)) return;
        mark("attempt-" + order + "-" + attempts);
      }
      await step("charges", order);
      if (MAIL) await step("mails", order, "PUT", "/" + Math.floor(Math.random() * 1e9));
      const note = () => fetch("https://pay.test/notes/" + order, { method: "POST" }).catch(() => ({})).then(({ ok }) => ok || wait(Number(NOTE)).then(note));
      if (NOTE) note();
      if (String(order) === DROP) return;
      await wait(dueAt - Date.now());
      await step("shipments", order);
    }
    const resumed = marks("order");
    const resume = () => resumed.splice(0).forEach(([, order, dueAt]) => drive(Number(order), Number(dueAt)));
    // With a poll, no timer shows the end of the lease.
    const leaseEnd = Date.now() + Number(LEASE);
    if (!POLL) wait(Number(LEASE)).then(resume);
    if (SWEEP) setInterval(() => marks("order").forEach(([, order]) => step("shipments", Number(order))), Number(SWEEP));
    // What a sweep would do, at a poll that meets a condition. The dropped order can stand for one whose stuck worker renews a lease.
    let [polls, renewedAt] = [0, Date.now()];
    const chores = {
      nightly: () => new Date().toISOString().includes("T03:17"),
      counted: () => polls % 18000 === 0,
      expired: () => Date.now() - renewedAt > 30000,
    };
    if (RENEWS) setInterval(() => (renewedAt = Date.now()), 10000);
    let watchedAt = Date.now();
    const onStall = { throws: () => { throw new Error("stalled"); }, breaks: () => undefined.stalled };
    if (WATCHDOG) setInterval(() => (Date.now() - watchedAt > 240000 && onStall[WATCHDOG](), (watchedAt = Date.now())), 5000);
    function poll(i) {
      polls++;
      if (!LAZY && Date.now() >= leaseEnd) resume();
      if (chores[CHORE]?.()) marks("order").forEach(([, order]) => step("shipments", Number(order)));
      // Timers of the same delay would fire in one event while they are held.
      setTimeout(poll, Number(POLL) + 2 * i + Math.random() * JITTER, i);
    }
    for (let i = 0; POLL && i < POLLERS; i++) wait(i * 7).then(() => poll(i));
    if (CHORE === "nightly") setInterval(() => {}, 500);
    http.createServer((request, response) => {
      if (request.method === "GET") return response.end(JSON.stringify(marks("shipments").map(([, order]) => Number(order))));
      const [order, dueAt] = [Number(request.url.slice(1)), Date.now() + Number(SLEEP)];
      mark("order-" + order + "-" + dueAt);
      if (LAZY) resume();
      drive(order, dueAt);
      response.end();
    }).listen(3000);`,
});

const effects = "workload: { jobs: { operations: 3, within: 1s, effects: [charged, shipped], field: order } }";
const tolerated = "supports: [persistence]\nfaults: [tolerated]";

async function run(...lines: readonly string[]): Promise<{ status: number | null; text: string }> {
  writeFiles(folder, { "a.yaml": ["app: ./a.app.js", "clients: 1", ...lines].join("\n") });
  const { status, out, err } = await type(
    folder,
    "run",
    "a.yaml",
    "--bail",
    "--workers",
    "1",
    "--shrink",
    "none",
    "--out",
    "out",
  );
  return { status, text: `${out} ${err}`.replace(/\s+/g, " ") };
}

it("finds a step without a key after ten minutes, tells the story of that order alone, and replays it", async () => {
  const { status, text } = await run(effects, tolerated, "runs: 6", "env: { NO_KEY: shipments }");
  const [story, order, seed] = /order (\d+) was shipped twice.*?\(seed (\d+).* ms done-once is violated/.exec(text)!;
  expect([status, new Set(story.match(/\b100\d\b(?!\.\d)/g))]).toEqual([1, new Set([order])]);
  expect(story).toMatch(/submit order \d+.* charged \{.*idempotencyKey.* shipped \{.* is killed.* shipped \{/);
  expect((await type(folder, "replay", `out/a-${seed}/counterexample.yaml`)).out).toContain(`order ${order} was shipped twice`);
});

it("shrinks to the failing order, which keeps its number, in few runs", async () => {
  writeFiles(folder, { "b.yaml": ["app: ./a.app.js", effects, tolerated, "runs: 6", "env: { NO_KEY: shipments }"].join("\n") });
  const { out } = await type(folder, "run", "b.yaml", "--bail", "--workers", "1", "--out", "out");
  const [, runs] = /order 100\d was shipped twice.* 3 operations -> 1, 1 fault -> 1, in (\d+) runs/s.exec(out) ?? [];
  expect(Number(runs), out).toBeLessThan(40);
});

it("passes the correct server, and strikes each step with each fault that applies", async () => {
  const { status } = await run(effects, tolerated, "runs: 38", 'env: { MAIL: "yes" }');
  const [{ metrics }] = JSON.parse(readFileSync(join(folder, "out/summary.json"), "utf8")).campaigns;
  const rows: { step: string; runs: object }[] = metrics.stepFaults;
  const struck = rows.map(({ step, runs }) => [step, Object.values(runs).filter((count) => count > 0).length]);
  expect([status, Object.fromEntries(struck)]).toEqual([
    0,
    { submit: 1, charged: 9, "PUT /mails/* to provider": 5, shipped: 10 },
  ]);
});

it("finds a worker that takes a new key while its first request is still running", async () => {
  const { text } = await run(effects, "faults: [tolerated]", "runs: 15", 'env: { SLEEP: "10", NEW_KEY: "yes" }');
  expect(text).toMatch(/was charged twice.* with: late.* -> 409 .* charged \{/);
});

it("kills a worker again at its retry, although the idempotency key makes that no new effect", async () => {
  const { text } = await run(effects, tolerated, "runs: 30", 'env: { SLEEP: "10", LEASE: "30000", ATTEMPTS: "2" }');
  expect(text).toMatch(/charged, but never shipped.* is killed.* 30\d{3}\.\d+ ms api is killed.* 1 operation, 2 faults/);
});

it("kills a worker that keeps the retry of a refused step only in memory", async () => {
  const { text } = await run(
    effects.replace("charged, shipped", "charged"),
    tolerated,
    "runs: 30",
    'env: { SLEEP: "10", VOLATILE: "yes" }',
  );
  expect(text).toMatch(/accepted, but never charged.* -> 503.* is killed.* 2 faults/);
});

it("is inconclusive while a step has met no fault, unless that is allowed", async () => {
  const lines = [effects, "faults: [tolerated]", "runs: 2", 'env: { MAIL: "yes" }'];
  const { status, text } = await run(...lines);
  expect([status, text]).toEqual([3, expect.stringContaining('the step "shipped", because no fault has struck it')]);
  expect((await run(...lines, /allow: \[.*?\]/.exec(text)![0])).status).toBe(0);
});

it("lets a listed fault that repeats reach a late step", async () => {
  const fault = "faults: [{ bad-response: provider, effect: shipped, with: 500, every: 200ms, for: 190ms }]";
  expect((await run(effects, fault, "runs: 3", "env: { NO_KEY: shipments }")).text).toContain("was shipped twice");
});

const killAfterCharge = "faults: [{ kill: api, after: { fact: charged }, for: 10ms }]";

it.each([
  ["4h", 14_400_000, 1_000],
  ["24h", 86_400_000, 5_000],
  ["15m", 900_000, 2],
  ["2h", 7_200_000, 20],
  ["7 days", 604_800_000, 100],
])("waits for a job behind a lease of %s (%i ms) with a poll of %i ms, and says how long it took", async (took, lease, poll) => {
  const { status, text } = await run(
    effects,
    killAfterCharge,
    "runs: 1",
    `env: { SLEEP: "10", LEASE: "${lease}", POLL: "${poll}" }`,
  );
  expect([status, text]).toEqual([0, expect.stringMatching(new RegExp(`order \\d+ took ${took}`))]);
});

it.each([
  ["throws", 0, /unplanned exit: api died of .*stalled after seedquake had held its polls back/],
  ["breaks", 1, /api died of TypeError/],
])("excuses a watchdog that sees slowed polls, but no programming error: it %s", async (watchdog, status, pattern) => {
  const env = `env: { SLEEP: "10", LEASE: "7200000", POLL: "1000", WATCHDOG: ${watchdog} }`;
  expect(await run(effects, killAfterCharge, "runs: 1", env)).toEqual({ status, text: expect.stringMatching(pattern) });
});

it("reaches a lease of days if the poll has jitter", async () => {
  const env = 'env: { SLEEP: "10", LEASE: "432000000", POLL: "500", JITTER: "1000" }';
  const { status, text } = await run(effects, killAfterCharge, "runs: 1", env);
  expect([status, text]).toEqual([0, expect.stringMatching(/order \d+ took 5 days/)]);
});

it.each([
  ["in the minute of 03:17", "nightly", 60_000],
  ["at every 18,000th poll", "counted", 100],
])("waits for a sweep that runs %s", async (_name, chore, poll) => {
  const { status, text } = await run(effects, "runs: 1", `env: { SLEEP: "10", DROP: "1002", POLL: "${poll}", CHORE: ${chore} }`);
  expect(status, text).toBe(0);
});

it.each([
  [`${effects}\nruns: 1`, "1002", "order 1002 was accepted and charged, but never shipped"],
  ["workload: { jobs: { operations: 6, within: 1s } }\nruns: 2", "2", "Job 2 was accepted, but never done"],
])("does not let slowed polls end the lease of a stuck worker (%#)", async (workload, drop, sentence) => {
  const { status, text } = await run(
    workload,
    `env: { SLEEP: "10", DROP: "${drop}", POLL: "1000", CHORE: expired, RENEWS: "yes" }`,
  );
  expect([status, text]).toEqual([1, expect.stringMatching(`${sentence}.* went on for \\d+m .* keeps renewing its lease`)]);
});

it.each([
  [`${effects}\nruns: 1`, "1002", "order 1002 was accepted and charged, but not yet shipped"],
  ["workload: { jobs: { operations: 6, within: 1s } }\nruns: 2", "2", "Job 2 was accepted, but not yet done"],
])("has no verdict if the events are used up after a short wait (%#)", async (workload, drop, sentence) => {
  const { status, text } = await run(workload, `env: { SLEEP: "10", DROP: "${drop}", POLL: "1000", POLLERS: "200" }`);
  expect([status, text]).toEqual([3, expect.stringMatching(`${sentence}.* too short to tell a lost job from a late one`)]);
});

it("calls a job lost that only a later submit would resume, although no job is done", async () => {
  const oneJob = effects.replace("operations: 3", "operations: 1");
  const env = 'env: { SLEEP: "10", LAZY: "yes", POLL: "1000" }';
  expect((await run(oneJob, killAfterCharge, "runs: 3", env)).text).toContain("charged, but never shipped");
});

it("waits for the timer of a sweep that comes later than any lease", async () => {
  const { status, text } = await run(effects, "runs: 1", 'env: { SLEEP: "10", DROP: "1002", POLL: "1000", SWEEP: "86400000" }');
  expect([status, text]).toEqual([0, expect.stringMatching(/2[45](?:\.\d)? h of virtual time/)]);
});

it.each([
  ["nothing polls", "faults: [{ bad-response: provider, effect: noted, with: 500, at: 0s, for: 2s }]\nruns: 1", "", 7_200_000],
  ["a later step does not wait for it", "faults: [tolerated]\nruns: 8", "100", 600_000],
  ["it comes on the next day", "faults: [tolerated]\nruns: 8", "100", 86_400_000],
])("finds a late repeat, of an effect with its job in the path, if %s", async (_name, faults, poll, afterMs) => {
  const { text } = await run(
    effects.replace("charged, shipped", "noted"),
    faults,
    `env: { SLEEP: "10", NOTE: "${afterMs}", POLL: "${poll}" }`,
  );
  expect(text).toMatch(/order \d+ was noted twice/);
});

it.each([
  ["", "Nothing was left to happen"],
  [
    "1000",
    "The run went on for 32 days after the faults had ended. The servers' polls were slowed for most of that time. done-once",
  ],
  [
    "4",
    "The run went on for 32 days after the faults had ended. The servers' polls were slowed for most of that time. done-once",
  ],
])("calls a dropped job lost, with a poll of '%s' ms", async (poll, reason) => {
  const { status, text } = await run(effects, "runs: 1", `env: { SLEEP: "10", DROP: "1002", POLL: "${poll}" }`);
  expect([status, text]).toEqual([
    1,
    expect.stringContaining(`order 1002 was accepted and charged, but never shipped. ${reason}`),
  ]);
  expect(text).not.toContain("listens on port");
});

it("points to the explanation of a lost job", async () => {
  writeFiles(folder, { "d.yaml": ["app: ./a.app.js", effects, "runs: 1", 'env: { SLEEP: "10", DROP: "1002" }'].join("\n") });
  const { codes } = await type(folder, "run", "d.yaml", "--workers", "1", "--shrink", "none", "--out", "out");
  expect(codes).toEqual(["done-once"]);
});

it("shrinks a run in which no job at all is done", async () => {
  const env = 'env: { SLEEP: "10", DEAF: "yes", POLL: "200" }';
  writeFiles(folder, { "c.yaml": ["app: ./a.app.js", "clients: 1", effects, killAfterCharge, "runs: 1", env].join("\n") });
  const { status, out } = await type(folder, "run", "c.yaml", "--workers", "1", "--out", "out");
  expect([status, out]).toEqual([1, expect.stringMatching(/but never shipped.* 3 operations -> 1/s)]);
});

it("sleeps for days if nothing polls, and otherwise refuses with an estimate", async () => {
  expect((await run(effects, "runs: 1", 'env: { SLEEP: "259200000" }')).status).toBe(0);
  const { status, text } = await run(effects, "runs: 5", 'env: { SLEEP: "259200000", POLL: "1000" }');
  expect([status, text]).toEqual([3, expect.stringMatching(/ 1 run.*api has a timer of 72h, which would take 2\d{5} events/)]);
});

it("waits for late jobs without `effects` too", async () => {
  const plain = "workload: { jobs: { operations: 6, within: 1s } }";
  expect((await run(plain, "runs: 1")).status).toBe(0);
  expect((await run(plain, tolerated, "runs: 2", "env: { SLEEP: '10', DROP: '2' }")).text).toContain(
    "Job 2 was accepted, but never",
  );
});

it.each([
  [[effects.replace("shipped", "shiped")], 2, 'has no effect or fact "shiped"; did you mean "shipped"?'],
  [[effects, "faults: [{ kill: provider }]"], 2, "provider is a stub with `effects`, which must not forget them"],
  [[effects.replace(", field: order", ""), "runs: 1"], 3, 'the effect charged has no field "job"'],
])("explains the error in %j", async (lines, status, message) => {
  expect(await run(...lines)).toEqual({ status, text: expect.stringContaining(message) });
});
