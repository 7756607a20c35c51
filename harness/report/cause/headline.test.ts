import { describe, expect, it } from "vitest";
import type { Model } from "../../check/index.ts";
import { reportedFailures } from "../reported-run.ts";
import type { Words } from "../reporter.ts";
import { failure, history, judgedBy, run, setting, violated, words } from "../testing/sample.ts";
import { describeDuplicate, headline } from "./headline.ts";
import { headlineFor } from "./index.ts";

it("reports a nondeterministic seed, although the traced run was valid", () => {
  const { violation: _none, ...valid } = run;
  const sentence = "seed 408 gave the digest 1f, and 2e when it ran again in the same process";
  const unrepeatable = { ...failure, run: valid, violation: { ...failure.violation, check: "determinism", sentence } };
  const [reported] = reportedFailures([{ ...violated, failures: [unrepeatable] }]).values();
  expect(headlineFor(reported!, setting)).toBe(sentence);
});

describe("a client that is never answered", () => {
  const finalRequest = (number: number, atUs: number) =>
    ({
      id: `probe-c1-${number}-0`,
      client: "c1",
      process: number,
      input: { f: "read", key: "x" },
      invoked: number,
      invokedAtUs: atUs,
    }) as const;
  const open = {
    outcome: "info",
    output: undefined,
    returned: Number.POSITIVE_INFINITY,
    returnedAtUs: Number.POSITIVE_INFINITY,
  } as const;
  const headlineAfter = (
    reason: string,
    outcome: "fail" | "info",
    more: { timedOut?: true } = {},
    trace = run.trace,
    roles: { lostPrimary?: string } = {},
  ): string | undefined => {
    const end = outcome === "fail" ? { outcome, returned: 12, returnedAtUs: 3_250_000 } : { infoAtUs: 3_250_000, infoAt: 12 };
    const tries = [
      { ...finalRequest(11, 300_000), ...open, ...end, reason, ...more },
      { ...finalRequest(13, 3_260_000), ...open },
    ];
    const violation = { family: "liveness", check: "liveness", sentence: "stuck", atUs: 3_300_000, ...roles } as const;
    const invoked = tries.map(({ id: op, process, input, invokedAtUs: atUs, client: node }, i) => {
      return { n: 100 + i, atUs, node, cause: 0, kind: "invoke", op, process, input } as const;
    });
    return headline({ ...run, trace: [...trace, ...invoked], history: [...history, ...tries], violation }, words)?.sentence;
  };

  it("counts as waiting since the heal despite retries, and its last error is reported", () => {
    const refused = "fetch failed: connect ECONNREFUSED 10.0.0.1:8080";
    expect(headlineAfter(refused, "fail")).toBe(
      `c1 got no successful response for 3 s, although all faults had ended; the last request was "read x"; the last error was: ${refused}.`,
    );
    expect(headlineAfter('"NaN" is not valid JSON', "info")).toContain('error was: "NaN" is not valid JSON.');
  });

  it("is told of a server that stays down", () => {
    const gone = {
      n: 90,
      atUs: 1,
      node: "n1",
      cause: 0,
      kind: "fault",
      id: "g",
      fault: "gone",
      phase: "begin",
      what: "gone: n1",
    } as const;
    expect(headlineAfter("too slow", "info", {}, [...run.trace, gone])).toMatch(
      /^c1 got no successful response for 3 s, with only "gone: n1" still in effect; /,
    );
  });

  it.each([
    [["redirect", "redirect"], 400_000, "no response other than redirects"],
    [["redirect", "fail"], 400_000, "no successful response"],
    [["ok"], 400_000, "no response in time"],
    [["redirect", "ok"], 400_000, "no successful response in time"],
    [["redirect"], 1_000, "no response"],
    [["ok"], 3_400_000, "no response"],
  ])("is not said to have got nothing if %j arrive at %d µs while it waits", (kinds, atUs, missing) => {
    const answers = kinds.map((kind, i) => {
      const message = { request: "c1#1", kind };
      return { n: 90 + i, atUs, node: "c1", cause: 0, kind: "deliver", channel: "answer", from: "n1", message } as const;
    });
    expect(headlineAfter("too slow", "info", { timedOut: true }, [...run.trace, ...answers])).toContain(
      `c1 got ${missing} for 3 s`,
    );
  });

  it("is first told that no server took over", () => {
    expect(headlineAfter("too slow", "info", {}, run.trace, { lostPrimary: "db1" })).toMatch(
      /^No server took over from the primary db1, which stayed down\. c1 got no successful response for 3 s, /,
    );
  });

  it("gets no error detail for a request that timed out", () => {
    expect(headlineAfter("no answer from the database", "info")).toContain("error was: no answer from the database");
    expect(headlineAfter("too slow", "info", { timedOut: true })).toBe(
      'c1 got no response for 3 s, although all faults had ended; the last request was "read x".',
    );
  });
});

it("counts similar operations instead of listing each", () => {
  const add = { outcome: "ok", output: null, client: "c1", process: 0, input: { f: "write", key: "x", value: 1 } } as const;
  const twice = [
    { ...add, id: "o1", invoked: 0, invokedAtUs: 0, returned: 1, returnedAtUs: 1_000 },
    { ...add, id: "o1", invoked: 2, invokedAtUs: 1_000, returned: 3, returnedAtUs: 2_000 },
    {
      ...history[0]!,
      id: "o4",
      input: { f: "read", key: "x" },
      output: 1,
      invoked: 4,
      invokedAtUs: 2_000,
      returned: 5,
      returnedAtUs: 3_000,
    },
  ];
  /** Adds up what is written. */
  const model: Model<number, { readonly f: string; readonly value?: unknown }, unknown> = {
    name: "sum",
    init: 0,
    step: (sum, { f, value }, response) => (f === "write" ? sum + Number(value) : response === sum ? sum : undefined),
  };
  const violation = { family: "linearizable", check: "linearizable", sentence: "wrong", atUs: 3_000 } as const;
  const headlineAfter = headline(judgedBy(model as never, { ...run, history: twice, violation }), {
    ...words,
    model,
  } as Words)?.sentence;
  expect(headlineAfter).toBe(
    'c1\'s read x returned 1, although just before that, two operations "write x = 1" of c1 had been acknowledged.',
  );
});

it("names the item that a list contains more often than it was submitted", () => {
  const add = (value: number) => ({ ...history[0]!, input: { f: "add", value } });
  const read = (...output: number[]) => ({ ...history[0]!, input: { f: "read" }, output });
  expect(describeDuplicate([add(7), add(8)], read(7, 8, 7))).toBe("it holds 7 twice, but that value was submitted once");
  expect(describeDuplicate([add(7), add(7)], read(7, 7))).toBeUndefined();
  expect(describeDuplicate([add(7)], read(7, 9, 9))).toBeUndefined();
});

it.each([
  [3, "at the same time c2's write x = 2 had been acknowledged."],
  [9, "c2's write x = 2 was still in progress."],
])("says whether a concurrent write that returns as event %i had ended before the wrong response", (returned, clause) => {
  const write = { ...history[1]!, invoked: 0, returned };
  const read = { ...history[3]!, invoked: 1, returned: 6 };
  const judgements = [{ check: run.violation!.check, evidence: { core: [0, 1], culprit: 1 } }];
  expect(headline({ ...run, history: [write, read], judgements } as never, words)?.sentence).toBe(
    `c1's read x returned 1, although ${clause}`,
  );
});
