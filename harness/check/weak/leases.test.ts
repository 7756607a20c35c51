import * as fc from "fast-check";
import { expect, test } from "vitest";
import { lease } from "../../workloads/lease.ts";
import type { Operation } from "../history.ts";
import { checkLinearizable } from "../index.ts";
import { checkLeases, type LeaseExcuses } from "./leases.ts";

const leaseMs = 1_000;

/** An output of undefined is unknown. */
type Step = readonly [client: string, fromMs: number, toMs: number, f: string, output: unknown];

function historyOf(steps: readonly Step[]): Operation<{ f: string }>[] {
  return steps.map(([client, fromMs, toMs, f, output], i) => ({
    process: i,
    client,
    input: { f, ...(f === "acquire" && { lease: leaseMs }) },
    output,
    outcome: output === undefined ? "info" : "ok",
    invoked: fromMs * 10_000 + i,
    returned: output === undefined ? Infinity : toMs * 10_000 + 5_000 + i,
    invokedAtUs: fromMs * 1_000,
    returnedAtUs: output === undefined ? Infinity : toMs * 1_000,
  }));
}

const grant: Step = ["c1", 0, 300, "acquire", { granted: 4 }];
const successor = (toMs: number): Step => ["c2", 400, toMs, "acquire", { granted: 9 }];
const verdict = (steps: readonly Step[], excuses?: LeaseExcuses): string =>
  checkLeases(historyOf([grant, ...steps]), excuses).verdict;

test.each<[string, Step[]]>([
  ["another grant", [successor(980)]],
  ["another holder", [["c2", 400, 500, "holder", 9]]],
  ["no holder", [["c2", 400, 500, "holder", null]]],
  ["a refused extension", [["c1", 400, 500, "extend", { token: 4, done: false }]]],
  ["a grant soon after an extension", [["c1", 900, 950, "extend", { token: 4, done: true }], successor(1_800)]],
  ["a grant before the release", [successor(500), ["c1", 600, 700, "release", { token: 4, done: false }]]],
  ["a grant after another client's release", [["c3", 310, 320, "release", undefined], successor(500)]],
  ["a grant after the holder found the lock taken", [["c1", 310, 320, "acquire", { taken: 4 }], successor(500)]],
])("a lease has ended early if it meets %s", (_name, steps) => expect(verdict(steps)).toBe("invalid"));

test.each<[string, Step[]]>([
  ["counts from the request, with a margin", [successor(990)]],
  ["is not over for a query that began before it", [["c2", 200, 500, "holder", null]]],
  ["may be released", [["c1", 450, 600, "release", { token: 4, done: true }], successor(500)]],
  ["may have been released", [["c1", 450, 600, "release", undefined], successor(500)]],
  ["may be dropped for another", [["c1", 400, 500, "acquire", { granted: 9 }]]],
  ["need not have been extended", [["c1", 900, 950, "extend", undefined], successor(1_100)]],
])("a lease %s", (_name, steps) => expect(verdict(steps)).toBe("valid"));

test("only earlier errors of clocks excuse an early end, and only by their size", () => {
  const jump = (atMs: number, byMs: number): string =>
    verdict([successor(500)], { clockErrors: [{ atUs: atMs * 1_000, totalUs: byMs * 1_000, ppm: 0 }] });
  expect([jump(100, 500), jump(100, 400), jump(600, 500)]).toEqual(["valid", "invalid", "invalid"]);
});

test("only a crash of the holder during the lease excuses an early end", () => {
  const crash = (node: string, atMs: number): string =>
    verdict([successor(500)], { clientCrashes: [{ node, atUs: atMs * 1_000 }] });
  expect([crash("c1", 350), crash("c3", 350), crash("c1", 600)]).toEqual(["valid", "invalid", "invalid"]);
});

const request = fc.record({
  client: fc.constantFrom("c1", "c2", "c3", "c4"),
  f: fc.constantFrom("acquire", "acquire", "extend", "release", "holder"),
  gapMs: fc.integer({ min: 1, max: 300 }),
  delayMs: fc.nat(400),
  losesResponse: fc.nat(7).map((n) => n === 0),
});

/** What the clients of a real lock see, whose leases last `lastsMs`. Requests take effect in their order, while responses overlap. */
function runLock(seed: number, lastsMs: number, length: number): Step[] {
  const lock = { token: 0, untilMs: 0 };
  const clients = new Map<string, { token: number; freeMs: number }>();
  let nowMs = 0;
  return fc.sample(request, { seed, numRuns: length, unbiased: true }).map(({ client, f, gapMs, delayMs, losesResponse }) => {
    const own = clients.get(client) ?? { token: 0, freeMs: 0 };
    clients.set(client, own);
    nowMs = Math.max(nowMs + gapMs, own.freeMs + 1);
    const fromMs = Math.max(own.freeMs + 1, nowMs - delayMs);
    own.freeMs = nowMs + delayMs;
    const holder = nowMs < lock.untilMs ? lock.token : null;
    const done = f === "acquire" ? holder === null : f !== "holder" && holder === own.token;
    if (done) lock.untilMs = f === "release" ? 0 : nowMs + lastsMs;
    if (done && f === "acquire") lock.token += gapMs;
    if (done && !losesResponse) own.token = lock.token;
    const acquired = done ? { granted: lock.token } : { taken: holder };
    const output = f === "holder" ? holder : f === "acquire" ? acquired : { token: own.token, done };
    return [client, fromMs, own.freeMs, f, losesResponse ? undefined : output];
  });
}

const seeds = Array.from({ length: 100 }, (_, i) => i);

test("a correct lock passes both checks, and one with half the lease mostly fails", () => {
  for (const seed of seeds) {
    const history = historyOf(runLock(seed, leaseMs, 150));
    expect([checkLeases(history).verdict, checkLinearizable(history, lease.model!).verdict]).toEqual(["valid", "valid"]);
  }
  const failures = seeds.filter((seed) => checkLeases(historyOf(runLock(seed, leaseMs / 2, 150))).verdict === "invalid");
  expect(failures.length).toBeGreaterThan(80);
});

test("it agrees with a search of all pairs of operations", () => {
  const field = (step: Step, name: string): number | undefined => (step[4] as Record<string, number> | null | undefined)?.[name];
  const endsEarly = (steps: Step[], got: Step, start: Step, end: Step): boolean => {
    const token = field(got, "granted")!;
    const shown =
      end[3] === "holder" ? (end[4] as number) : (field(end, "granted") ?? field(end, "taken") ?? field(end, "token"));
    const isOver = end[4] === null ? end[1] > got[2] : shown! > token || (shown === token && Number(field(end, "done")) === 0);
    const givesUp = (step: Step): boolean =>
      step[0] === got[0] &&
      step[1] > got[1] &&
      step[1] <= end[2] &&
      (step[3] === "release" || (step[3] === "acquire" && field(step, "taken") !== token));
    return isOver && end[2] - start[1] < leaseMs - 12 && !steps.some(givesUp);
  };
  const verdicts = seeds.map((seed) => {
    const steps = runLock(seed, 600, 30);
    const isEarly = steps.some((got) => {
      const token = field(got, "granted");
      const extensions = steps.filter((step) => step[3] === "extend" && field(step, "token") === token && field(step, "done"));
      return token !== undefined && [got, ...extensions].some((start) => steps.some((end) => endsEarly(steps, got, start, end)));
    });
    expect(checkLeases(historyOf(steps)).verdict, `seed ${seed}`).toBe(isEarly ? "invalid" : "valid");
    return isEarly;
  });
  expect(new Set(verdicts).size).toBe(2);
});
