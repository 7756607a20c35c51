/** Protocols with async handlers from end to end: their verdicts, stories, counterexamples and mutations. */

import { describe, expect, it } from "vitest";
import { faults } from "../faults/index.ts";
import type { Context, Node, Protocol, Request } from "../protocol.ts";
import { causeOf } from "../report/cause/cause.ts";
import { causeLines } from "../report/cause/lines.ts";
import { findDeparture } from "../report/cause/right-code.ts";
import { noPaint } from "../report/reporter.ts";
import { crashText } from "../report/words/events.ts";
import { tracedForReport } from "../run/failure/failure.ts";
import { prepare } from "../run/prepare.ts";
import { runMutated, runOnce, runTraced } from "../run/simulate.ts";
import { loadScenario, writeExplicit } from "../scenario/index.ts";
import { MutationSiteCollector } from "../sim/index.ts";
import { inMacrotask } from "../sim/tasks/drain.ts";
import { workloads } from "../workloads/index.ts";
import { runInProcess } from "./in-process.ts";

/** It was taken before any trap was set. */
const realTimeout = setTimeout;
const realSleep = (ms: number) => new Promise((resolve) => realTimeout(resolve, ms));

type Op = { readonly f: "read" } | { readonly f: "add"; readonly value: number };
type Bug = "race" | "no-await" | "leak" | "real-timer" | "webassembly" | undefined;

const sites: Record<string, string> = {};

/** Notes the place of the line after its call. */
function mark(name: string): void {
  sites[name] ??= `async-protocols.heavy.test.ts:${Number(/:(\d+):\d+\)?$/.exec(new Error().stack!.split("\n")[2]!)![1]) + 1}`;
}

/** n1 keeps the sum. It handles one request at a time, and tells n2 about each. */
class Counter implements Node<{ type: "note" }, Op> {
  private readonly ctx: Context<{ type: "note" }>;
  private readonly bug: Bug;
  private turn = Promise.resolve();
  sum = 0;

  constructor(ctx: Context<{ type: "note" }>, bug: Bug) {
    this.ctx = ctx;
    this.bug = bug;
  }

  onStart() {
    this.sum = this.ctx.disk.read<number>("sum") ?? 0;
  }

  onMessage() {}

  async onRequest(request: Request<Op>) {
    const { ctx, bug, turn } = this;
    if (ctx.id !== "n1") return ctx.redirect(request, "n1");
    if (bug === "real-timer") await realSleep(1);
    if (bug === "webassembly") await Object(globalThis).WebAssembly.compile(new Uint8Array([0, 97, 115, 109, 1, 0, 0, 0]));
    let release = () => {};
    this.turn = new Promise((resolve) => {
      release = resolve;
    });
    mark("lock");
    if (bug !== "race") await turn;
    const sum = this.sum + (request.op.f === "add" ? request.op.value : 0);
    mark("write");
    ctx.disk.write("sum", sum);
    mark("flush");
    await (bug === "no-await" ? void ctx.disk.flush() : ctx.disk.flush());
    this.sum = sum;
    ctx.reply(request, request.op.f === "add" ? null : sum);
    mark("call");
    const noted = ctx.rpc("n2", { type: "note" }, { timeoutMs: 30 });
    if (bug === "leak") await noted;
    release();
  }
}

function setUp(bug: Bug, more: string, within = "2s") {
  const protocol: Protocol = {
    ...{ name: "toy", description: "", transport: "datagram", workloads: ["counter"], invariants: [], mutants: [] },
    roles: [{ name: "server", default: 2, min: 2 }],
    client: { target: "leader", tryMs: 200, timeoutMs: 500, retry: false },
    tolerates: () => ({ wiped: 0 }),
    create: (ctx) => new Counter(ctx, bug),
  };
  const catalogue = { protocols: [protocol], workloads, faults };
  const text = `protocol: toy\nclients: 3\nworkload: { counter: { operations: 20, within: ${within} } }\nruns: 60\n${more}`;
  return { catalogue, scenario: loadScenario(text, "toy.yaml", catalogue) };
}

/** Finds and shrinks a failure, and replays its counterexample. */
function storyOf(...args: Parameters<typeof setUp>): Promise<string> {
  const { scenario, catalogue } = setUp(...args);
  return inMacrotask(() => {
    const [failure] = runInProcess(scenario, catalogue, { bail: true, shrinkBudget: 150 }).failures;
    const saved = loadScenario(writeExplicit(failure!.scenario, catalogue), "counterexample.yaml", catalogue);
    const run = tracedForReport(prepare(saved, catalogue), catalogue, saved.explicit!.seed);
    expect(run.digest).toBe(failure!.run.digest);
    const cause = causeOf(run, workloads.find(({ name }) => name === "counter")!)!;
    return [cause.headline, ...causeLines(cause, 500, noPaint)].join("\n");
  });
}

const crashes = "faults: [{ crash: n1, between: persists, every: 100ms..300ms, for: 5ms }]";

describe("an async protocol", () => {
  it("passes if it is correct", async () => {
    const { scenario, catalogue } = setUp(undefined, "faults: [tolerated]");
    expect(await inMacrotask(() => runInProcess(scenario, catalogue))).toMatchObject({ verdict: "as expected", runs: 60 });
  });

  it("shows a race across an await, with the line at which each request continues", async () => {
    expect(await storyOf("race", "", "50ms")).toMatch(
      new RegExp(`ends a flush; continues ".*" from c\\d at ${sites["flush"]}; overwrites sum at \\S+, which had changed`),
    );
  });

  it("shows a response before the end of a flush, and the write that the crash lost", async () => {
    expect(await storyOf("no-await", crashes)).toContain(`: sum (${sites["write"]})`);
  });

  it("first differs from the correct code where that waits", async () => {
    const [right, wrong] = await inMacrotask(() =>
      [undefined, "no-await" as const].map((bug) => {
        const { scenario, catalogue } = setUp(bug, "strategy: random");
        return runTraced(prepare(scenario, catalogue), 1);
      }),
    );
    expect(findDeparture(right!, wrong!)).toMatchObject({
      right: ["waits"],
      wrong: expect.arrayContaining([expect.stringMatching(/^responds to c/)]),
      sites: { right: expect.stringContaining(sites["flush"]!) },
    });
  });

  it("may crash at the last moment of a flush", async () => {
    const { scenario, catalogue } = setUp(undefined, `strategy: random\n${crashes}`);
    const { trace } = await inMacrotask(() => runTraced(prepare(scenario, catalogue), 1));
    const texts = trace.flatMap((record) => (record.kind === "crash" ? crashText(record) : []));
    expect(texts.join("\n")).toContain(`crashes just before its flush at ${sites["flush"]} is complete`);
  });

  it("shows where an unanswered request waits, and the timeout that was not caught", async () => {
    const story = await storyOf("leak", "faults: [{ partition: n2, clients: keep, at: 500ms, for: 500ms }]");
    expect(story.split("\n")[0]).toContain(`n1 has been waiting at ${sites["lock"]} since`);
    expect(story).toContain(
      "its handler of request ends with an uncaught RpcTimeoutError: no response to note from n2 within 30 ms",
    );
  });

  it.each([
    ["a real timer (setTimeout)", "real-timer"],
    ["WebAssembly.compile", "webassembly"],
  ] as const)("fails alike with and without a trace if it waits for %s", async (what, bug) => {
    const { scenario, catalogue } = setUp(bug, "strategy: random");
    const prepared = prepare(scenario, catalogue);
    const [bare, traced] = await inMacrotask(() => [runOnce(prepared, 1), runTraced(prepared, 1)]);
    expect(bare!.violation?.sentence).toContain(`n1, in request, waits for ${what}`);
    expect([traced!.digest, traced!.violation]).toEqual([bare!.digest, bare!.violation]);
  });

  it("has its calls and flushes mutated at their own lines", async () => {
    const { scenario, catalogue } = setUp(undefined, crashes);
    await inMacrotask(() => {
      const prepared = prepare(scenario, catalogue);
      const survey = new MutationSiteCollector();
      runOnce(prepared, 1, { survey });
      const found = survey.take();
      const acts = found.map(({ word, name, path }) => `${word} ${name} ${path[0]!.split("/").at(-1)}`);
      expect(acts).toEqual(expect.arrayContaining([`sync  ${sites["flush"]}`, `send note ${sites["call"]}`]));
      const site = found.find(({ word }) => word === "sync")!.path[0]!;
      const seeds = Array.from({ length: 60 }, (_, i) => i + 1);
      for (const operator of ["no-sync", "late-sync"] as const)
        expect(seeds.some((seed) => runMutated(prepared, seed, { operator, name: "", site }).run.verdict === "invalid")).toBe(
          true,
        );
    });
  });
});
