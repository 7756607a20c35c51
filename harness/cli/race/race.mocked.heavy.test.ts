/** The command `race` and the replay of its findings, on results that are made by hand. */

import { existsSync, mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { createInterface } from "node:readline";
import { afterEach, beforeEach, describe, expect, it, onTestFinished, vi } from "vitest";
import { main } from "../../cli.ts";
import { checkIsolation } from "../../hosts/live/isolation/availability.ts";
import { findScenarioFiles } from "../../project/load.ts";
import { logHeader } from "../../report/own-files.ts";
import { isNew } from "../../web/test-suites/findings.ts";
import { raceTests } from "../../web/test-suites/race-tests.ts";
import type { SuiteFinding, SuiteResult } from "../../web/test-suites/result.ts";

vi.mock("../../web/test-suites/race-tests.ts", () => ({ raceTests: vi.fn() }));
vi.mock("../../hosts/live/isolation/availability.ts", async (original) => ({ ...(await original()), checkIsolation: vi.fn() }));
vi.mock("node:readline", () => ({ createInterface: vi.fn() }));
vi.setConfig({ testTimeout: 60_000 });

const [pay, refund] = ["POST /orders/{id}/pay", "POST /refunds"];
const payFile = "reports/race-POST-orders-id-pay/race.json";
const test = { file: "test/orders.test.js", name: "orders > pays <once>" };

function findingOf(route: string, more: Partial<SuiteFinding> = {}): SuiteFinding {
  const request = (nth: number, invokedAtUs: number, returned: number, returnedAtUs: number) =>
    ({
      id: `o${nth}`,
      client: `c${nth}`,
      process: nth,
      input: { f: route, url: "/orders/7/pay", group: 1, preempt: [] },
      outcome: "ok",
      output: { status: 201, body: { payment: nth } },
      invoked: nth - 1,
      invokedAtUs,
      returned,
      returnedAtUs,
    }) as const;
  const common = { language: "sql", from: "tests", connection: 1, rowCount: 1 } as const;
  const read = { ...common, verb: "SELECT", text: "SELECT count(*) FROM payments", reads: ["payments"] };
  const insert = { ...common, verb: "INSERT", text: "INSERT INTO payments VALUES (7)", writes: ["payments"] };
  const steps = [
    [1, read, 2],
    [2, read, 2],
    [2, insert, 3],
    [1, insert, 3],
  ] as const;
  const data = { rows: "payments has 2 rows instead of 1", remedy: "add a unique constraint" };
  return {
    severity: "wrong-data",
    effects: [{ route, name: "duplicate in payments", tests: [test] }],
    appendedTables: [],
    tables: [],
    violation: { family: "checker", check: "as-if-serial", code: route, sentence: `${route} succeeded twice`, data, atUs: 1 },
    race: {
      test,
      route,
      variation: "copy",
      schedule: [
        [0, [{ after: 1 }]],
        [1, []],
      ],
      logTables: [],
    },
    history: [request(1, 0, 3, 9_000), request(2, 1_500, 2, 3_500)],
    statements: steps.map(([nth, statement, line], i) => ({
      atUs: 1_000 * (i + 1),
      database: "postgres",
      statement: { ...statement, operation: `o${nth}` },
      site: `orders.py:${line}`,
    })),
    ...more,
  };
}

const coverageOf = (...raced: string[]): SuiteResult["coverage"] => ({
  operations: [
    ...raced.map((name) => ({ name, status: "exercised" }) as const),
    { name: "POST /uploads", status: "not-reached", reason: "it depends on a file" },
  ],
  pairs: [],
  faultPoints: 0,
  findings: 0,
});
const allRaced = (...raced: string[]): SuiteResult["coverage"] => ({
  ...coverageOf(),
  operations: raced.map((name) => ({ name, status: "exercised" })),
});
const tests = { count: 5, disturbed: [], failing: [], failsByItself: false };
const clean = {
  findings: [],
  dataTables: [],
  testsWithRequests: [[test]],
  cutShort: [],
  coverage: allRaced(pay, refund),
  uncalled: [],
  tests,
  notes: [],
  observations: [],
  attempts: 40,
  isInterrupted: false,
};
const inconclusive = { kind: "inconclusive", code: "not-raced", sentence: "--time ended the run" } as const;

async function type(result: Partial<SuiteResult>, ...args: string[]): Promise<{ status: number; out: string; err: string }> {
  vi.mocked(raceTests).mockImplementation(async (_, listener) => {
    listener.output("5 passing\n");
    return { ...clean, ...result };
  });
  const printed = { out: "", err: "" };
  const spies = (["out", "err"] as const).map((name) =>
    vi.spyOn(process[`std${name}`], "write").mockImplementation((text) => {
      printed[name] += String(text);
      return true;
    }),
  );
  const status = await main(args).finally(() => {
    for (const spy of spies) spy.mockRestore();
  });
  return { status, ...printed };
}

const race = (result: Partial<SuiteResult>, ...flags: string[]) => type(result, "race", ...flags, "--", "npm", "test", "--bail");
const read = (file: string): string => readFileSync(file, "utf8");
const options = () => vi.mocked(raceTests).mock.lastCall![0];

/** Sets a property until the test ends. */
function replace(holder: object, name: string, value: unknown): void {
  const before = Object.getOwnPropertyDescriptor(holder, name);
  Object.defineProperty(holder, name, { value, configurable: true });
  onTestFinished(() => void (before ? Object.defineProperty(holder, name, before) : Reflect.deleteProperty(holder, name)));
}

const home = process.cwd();
beforeEach(() => {
  vi.resetAllMocks();
  vi.stubEnv("NO_COLOR", "1");
  for (const name of ["GITHUB_ACTIONS", "FORCE_COLOR"]) vi.stubEnv(name, undefined);
  process.chdir(mkdtempSync(join(tmpdir(), "seedquake-race-")));
  writeFileSync("orders.py", "def pay():\n    count_payments()\n    insert_payment()\n");
});
afterEach(() => {
  const folder = process.cwd();
  process.chdir(home);
  rmSync(folder, { recursive: true });
  vi.unstubAllEnvs();
});

describe("race", () => {
  it("tells one story for routes that fail at the same write, and one each for different writes", async () => {
    const shared = await race({ findings: [findingOf(pay), findingOf(refund)] });
    expect(shared.out).toContain(`the same statements also cause a race in:\n      ${refund}: npx seedquake replay`);
    expect(shared.out).toContain("1 race found");
    expect(JSON.parse(read("reports/summary.json")).campaigns[0].failures).toHaveLength(2);
    for (const site of ["refunds.py:3", undefined]) {
      const statements = findingOf(refund).statements.map((one) => ({ ...one, site }));
      expect((await race({ findings: [findingOf(pay), findingOf(refund, { statements })] })).out).toContain("2 races found");
    }
  });

  it("shows a finding with its test, both requests, the rows and the remedy", async () => {
    const { status, out, err } = await race({ findings: [findingOf(pay)] });
    expect([status, err]).toEqual([1, "what this means: seedquake explain as-if-serial\n"]);
    expect(out).toMatch(/c1 {2}orders.py:2 {2}SELECT count.*\n +c2 {2}orders.py:3 {2}INSERT.*\n +c1 {2}orders.py:3 {2}INSERT/);
    expect(out).not.toContain("--ignore");
    for (const text of [
      "orders.py:3",
      test.name,
      "2 rows instead of 1",
      "add a unique constraint",
      `seedquake replay ${payFile}`,
    ])
      expect(out).toContain(text);
    const story = read("reports/race-POST-orders-id-pay/story.txt");
    expect(story).toContain("insert_payment()");
    for (const text of [out, story, read("reports/junit.xml")]) expect(text).not.toMatch(/\bseeds?\b|scenario|counterexample/i);
    expect(read("reports/junit.xml")).toContain("pays &lt;once&gt;");
    expect(JSON.parse(read("reports/summary.json"))).toMatchObject({ campaigns: [{ failures: [{ signature: pay }] }] });
    expect(existsSync("reports/race-POST-orders-id-pay/report.html")).toBe(true);
    expect(read("reports/tests.log")).toBe(`${logHeader}5 passing\n`);
  });

  it("keeps a finding on one screen, and has all statements in the report, below the remedy", async () => {
    const { statements } = findingOf(pay);
    const others = Array.from({ length: 40 }, (_, i) => {
      const text = `SELECT ${"a_column, ".repeat(20)} b FROM settings WHERE id = ${i}`;
      return { ...statements[0]!, atUs: i, statement: { ...statements[0]!.statement, text, reads: ["settings"] } };
    });
    const { out } = await race({ findings: [findingOf(pay, { statements: [...others, ...statements], tables: ["payments"] })] });
    expect(out.slice(out.indexOf("\u2717"), out.indexOf("report.html")).split("\n").length).toBeLessThan(24);
    expect(out).toContain("--ignore payments");
    const [, below] = read("reports/race-POST-orders-id-pay/story.txt").split("add a unique constraint");
    expect(below!.split("All statements")[1]!.match(/FROM\s+settings/g)).toHaveLength(40);
  });

  it("leaves out a list of columns, but never the table or the condition", async () => {
    for (const [text, shown] of [
      ["SELECT id, total FROM payments WHERE id = 1", "SELECT ... FROM payments WHERE id = 1"],
      ["SELECT * FROM payments WHERE id IN (1, 2)", "SELECT * FROM payments WHERE id IN (1, 2)"],
      ["SELECT id, total, cre...", "SELECT ... FROM payments"],
    ] as const) {
      const statements = findingOf(pay).statements.map((one) => ({ ...one, statement: { ...one.statement, text } }));
      expect((await race({ findings: [findingOf(pay, { statements })] })).out).toContain(shown);
    }
  });

  it("names both routes of a race, since either may have the bug", async () => {
    const finding = findingOf(pay, { race: { ...findingOf(pay).race, partner: { test, route: refund } } });
    expect((await race({ findings: [finding] })).out).toContain(`${pay} with ${refund}: as-if-serial is violated`);
  });

  it("passes with undecided findings, says what was not raced, and fails on request", async () => {
    const findings = [findingOf(pay, { severity: "extra-rows", tables: ["audit"] })];
    const coverage = coverageOf(pay, refund);
    const result = { findings, coverage, uncalled: ["DELETE /users/{id}"], tests: { ...tests, disturbed: [test] } };
    expect(await race(result)).toMatchObject({
      status: 3,
      out: expect.stringMatching(/add to the command: --skip .POST \/uploads./),
    });
    const { status, out } = await race(result, "--allow", "write-not-raced");
    expect(status).toBe(0);
    expect(out).toContain("5 tests wrote through 3 routes; 2 were raced");
    for (const text of ["add --ignore audit", "POST /uploads: it depends on a file", "DELETE /users/{id}", test.name])
      for (const report of [out, read("reports/summary.json")]) expect(report).toContain(text);
    expect((await race(result, "--fail-on", "extra-rows")).status).toBe(1);
    expect(options().settings.allow).toEqual(["status-differences"]);
  });

  it.each([
    [1, "server-errors", { findings: [findingOf(pay, { severity: "server-errors" })] }],
    [3, "unconfirmed-race", { observations: [{ code: "unconfirmed-race", text: "a race was seen once" }] }],
  ] as const)("exits with %i for %s, and prints the flag that accepts it", async (expected, code, result) => {
    const { status, out } = await race(result);
    expect([status, out]).toEqual([expected, expect.stringContaining(`to accept: add to the command: --allow ${code}`)]);
    expect(await race(result, "--allow", code)).toMatchObject({ status: 0, out: expect.stringContaining("allowed: ") });
  });

  it("is inconclusive if the test of a saved race has run, and its route could not be raced", async () => {
    await race({ findings: [findingOf("POST /uploads")] }, "--save");
    const { status, out } = await race({ coverage: coverageOf(pay, refund) });
    expect([status, out]).toEqual([3, expect.stringMatching(/add to the command: --skip .POST \/uploads./)]);
    expect((await race({ testsWithRequests: [[]] })).status).toBe(0);
    expect((await race({ coverage: allRaced(pay, "POST /uploads") })).status).toBe(0);
  });

  it("names the statuses and the test of a race in which only they differ, and announces a long finding whole", async () => {
    const sentence = `both requests ${"x".repeat(300)} got 200; one after the other, the second gets 404`;
    const violation = { ...findingOf(pay).violation, sentence };
    vi.mocked(raceTests).mockImplementationOnce(async (_, listener) => {
      listener.finding(findingOf(pay, { violation }));
      return { ...clean, findings: [findingOf(pay, { severity: "status-differences", violation })] };
    });
    const { out, err } = await race({});
    expect(out).toContain(`in ${test.file} > ${test.name}: ${sentence}`);
    expect(err).toContain(`found: ${sentence}`);
  });

  it.each([
    [3, { problem: inconclusive }],
    [2, { problem: { ...inconclusive, kind: "set-up" } }],
    [1, { problem: inconclusive, findings: [findingOf(pay)] }],
    [130, { isInterrupted: true, findings: [findingOf(pay)] }],
  ] as const)("exits with %i", async (expected, result) => {
    const { status, out } = await race(result);
    expect(status).toBe(expected);
    expect(out).toContain("problem" in result ? inconclusive.sentence : "interrupted");
    expect(read("reports/summary.json").includes(inconclusive.sentence)).toBe("problem" in result);
  });

  it("prints only the document with --reporter json", async () => {
    const { out } = await race(
      { findings: [findingOf(pay)] },
      "--save",
      "--reporter",
      "json",
      "markdown:a.md",
      "tap:a.tap",
      "gitlab:a.json",
    );
    expect(JSON.parse(out).verdicts).toEqual({ violation: 1 });
    expect(read("a.md")).not.toMatch(/\bseed\b/i);
  });

  it("starts nothing where there is no sandbox, unless --no-isolation is given", async () => {
    vi.mocked(checkIsolation).mockReturnValue({ reason: "bwrap is missing", remedy: "install it" });
    expect(await race({})).toMatchObject({
      status: 2,
      err: expect.stringMatching(/bwrap is missing.*install it.*--no-isolation/s),
    });
    expect(raceTests).not.toHaveBeenCalled();
    expect((await race({}, "--no-isolation")).err).toMatch(/^without isolation, .* native code .*\n$/);
    expect(options().consent).toBe("flag");
  });

  it("asks at a terminal before it runs without isolation, unless that is a CI server's or --no-isolation is given", async () => {
    vi.mocked(checkIsolation).mockReturnValue({ reason: "bwrap is missing", remedy: "install it" });
    vi.stubEnv("CI", undefined);
    for (const stream of [process.stdin, process.stderr]) replace(stream, "isTTY", true);
    const answers = ["", "no", "Y"];
    const question = (_: string, reply: (answer: string) => void): void => reply(answers.shift()!);
    vi.mocked(createInterface).mockReturnValue({ on() {}, close() {}, question } as never);
    for (let i = 0; i < 2; i++)
      expect(await race({})).toMatchObject({ status: 2, err: expect.stringMatching(/can change:.*nothing was run/s) });
    expect(raceTests).not.toHaveBeenCalled();
    expect((await race({})).status).toBe(0);
    expect(options().consent).toBe("prompt");
    expect((await race({}, "--no-isolation")).status).toBe(0);
    vi.stubEnv("CI", "true");
    expect((await race({})).status).toBe(2);
    expect(createInterface).toHaveBeenCalledTimes(3);
  });

  it("gives long routes that differ only at their start their own files, which begin with the method", async () => {
    const routes = ["PUT /a", "POST /a", "POST /b"].map((start) => start + "/organisations/{id}".repeat(6));
    await race({ findings: routes.map((route) => findingOf(route)) }, "--save");
    const names = readdirSync("scenarios/regressions").map((name) => name.replace(".race.json", ""));
    expect(names.map((name) => [name.split("-")[0], existsSync(`reports/race-${name}`)]).sort()).toEqual([
      ["POST", true],
      ["POST", true],
      ["PUT", true],
    ]);
  });

  it("says on Windows that it needs WSL, before it writes anything", async () => {
    replace(process, "platform", "win32");
    expect(await race({})).toMatchObject({ status: 2, err: expect.stringContaining("WSL") });
    expect(existsSync("reports")).toBe(false);
  });

  it("keeps the user's files in the reports folder, and other commands find the subfolder", async () => {
    const files = ["index.html", "junit.xml", "summary.json", "summary.md", "tests.log"].map((name) => `reports/${name}`);
    mkdirSync("reports");
    for (const file of files) writeFileSync(file, "my own");
    for (let i = 0; i < 2; i++) {
      const { err, out } = await race({ findings: [findingOf(pay)] });
      expect(err).toContain(
        "reports/index.html was not written by seedquake, so it is kept, and seedquake writes to reports/seedquake instead\n",
      );
      expect(out).toContain("replay reports/seedquake/race-POST-orders-id-pay/race.json");
    }
    expect((await type({}, "open", "--print")).out).toContain("reports/seedquake/index.html");
    await type({ findings: [findingOf(pay)] }, "replay", "reports/seedquake/race-POST-orders-id-pay/race.json");
    expect(read("reports/seedquake/tests.replay.log")).toContain("5 passing");
    expect(files.map(read)).toEqual(files.map(() => "my own"));
  });

  it("keeps a report that the tests write while they run", async () => {
    vi.mocked(raceTests).mockImplementationOnce(async () => {
      writeFileSync("reports/junit.xml", "from jest");
      return clean;
    });
    expect((await race({})).status).toBe(0);
    expect(read("reports/junit.xml")).toBe("from jest");
    expect(read("reports/seedquake/junit.xml")).toContain("<testsuites");
  });

  it("replaces its own log, but not a file of the user", async () => {
    await race({});
    expect((await race({})).err).toBe("");
    writeFileSync("reports/tests.log", "my own");
    for (let i = 0; i < 2; i++) expect((await race({})).err).toContain("reports/tests.log was not written by seedquake");
    expect(read("reports/tests.log")).toBe("my own");
  });

  it.each([
    ["--host postgress=db -- x", "postgres"],
    ["--host postgres=5433 -- x", "postgres=:5433"],
    ["--host redis=:70000 -- x", "from 1 to 65535"],
    ["--env A -- x", "a name and a value"],
    ["--env A={postgres.uri} -- x", "no placeholder {postgres.uri}"],
    ["--fail-on extra-row -- x", "extra-rows"],
    ["-- A=1 x", "--env"],
    ["--", "expected the test command"],
  ])("refuses %s", async (line, hint) => {
    expect(await type({}, "race", ...line.split(" "))).toMatchObject({ status: 2, err: expect.stringContaining(hint) });
    expect(raceTests).not.toHaveBeenCalled();
  });
});

it("knows a finding of the baseline by its check, route and effect", async () => {
  const [known, baseline] = [{ findings: [findingOf(pay)] }, ["--baseline", "known.json"]];
  const recorded = await race(known, ...baseline, "--update-baseline");
  expect(recorded.status).toBe(0);
  expect(recorded.out).toMatch(/INSERT INTO payments.*report\.html.*1 race found, and added to the baseline/s);
  expect(recorded.out).not.toMatch(/no new race|listed in|in the baseline/);
  expect((await race(known, ...baseline, "--update-baseline")).out).toMatch(/listed in.*no new race found/s);
  const { out } = await race({ cutShort: [pay] }, ...baseline, "--update-baseline");
  expect(out).toContain(`not found, but its route has reached a budget: ${pay}`);
  const written = read("known.json");
  expect((await race(known, ...baseline, "--bail")).status).toBe(0);
  expect([pay, refund].map((route) => isNew(findingOf(route), options().bail!.known))).toEqual([false, true]);
  expect((await race({ findings: [findingOf(pay), findingOf(refund)] }, ...baseline)).status).toBe(1);
  expect((await race({ ...known, problem: inconclusive }, ...baseline)).status).toBe(3);
  await race({ problem: inconclusive }, ...baseline, "--update-baseline");
  await race({ coverage: allRaced(refund) }, ...baseline, "--update-baseline");
  await race({ testsWithRequests: [[{ ...test, name: "another" }]] }, ...baseline, "--update-baseline");
  expect((await race({ testsWithRequests: [] }, ...baseline)).out).not.toContain("no longer found");
  expect((await race({ findings: [findingOf(pay, { severity: "extra-rows" })] }, ...baseline)).out).not.toContain(
    "no longer found",
  );
  expect((await race({ findings: [findingOf(refund)] }, ...baseline, "--bail")).out).not.toContain("no longer found");
  expect(read("known.json")).toBe(written);
  expect((await race({}, ...baseline)).out).toContain(`no longer found: ${pay}`);
  await race({}, ...baseline, "--update-baseline");
  expect(JSON.parse(read("known.json")).failures).toEqual([]);
});

describe("a second finding on a route", () => {
  const baseline = ["--baseline", "known.json"];
  const first = findingOf(pay);
  const movedTo = (file: string, table = "payments"): SuiteFinding => ({
    ...first,
    effects: [{ route: pay, name: `duplicate in ${table}`, tests: [test] }],
    statements: JSON.parse(JSON.stringify(first.statements).replaceAll("payments", table).replaceAll("orders.py", file)),
    race: { ...first.race, schedule: [[0, [{ after: 3 }]]] },
  });
  const [alike, other] = [movedTo("other.py"), movedTo("orders.py", "receipts")];
  const statusOf = async (...findings: SuiteFinding[]) => (await race({ findings }, ...baseline)).status;

  const lostCents = { ...first, effects: [...first.effects, { route: pay, name: "lost update in cards.cents", tests: [test] }] };

  it("is new if it has another effect, whatever its statements are", async () => {
    await race({ findings: [first] }, ...baseline, "--update-baseline");
    expect([await statusOf({ ...other, effects: first.effects }), await statusOf(first, other)]).toEqual([0, 1]);
    const { status, out } = await race({ findings: [lostCents] }, ...baseline);
    expect([status, out]).toEqual([1, expect.stringContaining("duplicate in payments (in the baseline); lost update in")]);
    await race({}, ...baseline, "--bail");
    expect([alike, lostCents].map((one) => isNew(one, options().bail!.known))).toEqual([false, true]);
    await race({ findings: [first, other] }, ...baseline, "--update-baseline");
    expect((await race({ findings: [first] }, ...baseline)).out).toContain(`no longer found: ${pay}: duplicate in receipts`);
  });

  it("is matched with a baseline of 0.5.0 by its statements, until that is updated", async () => {
    const entry = { scenario: "race", verdict: "violation", check: "checker/as-if-serial", signature: pay };
    writeFileSync(
      "known.json",
      JSON.stringify({ format: 1, failures: [{ ...entry, cause: ["SELECT payments, then INSERT payments"] }] }),
    );
    const statuses = [
      await statusOf(alike),
      await statusOf(first, lostCents),
      await statusOf(first, other),
      await statusOf(first, alike),
    ];
    expect(statuses).toEqual([0, 0, 1, 1]);
    expect((await race({ findings: [{ ...first, severity: "extra-rows" }] }, ...baseline)).out).not.toContain("no longer found");
    // A race between two routes that is listed under the other one.
    const mirrored = (one: SuiteFinding) => ({ ...one, violation: findingOf(refund).violation });
    expect([await statusOf(mirrored(first)), await statusOf(mirrored(other))]).toEqual([0, 1]);
    expect((await race({ findings: [first] }, ...baseline)).out).toContain("entries of an earlier release");
    await race({ findings: [first] }, ...baseline, "--update-baseline");
    expect([await statusOf(first), await statusOf(lostCents)]).toEqual([0, 1]);
    writeFileSync(
      "known.json",
      JSON.stringify({ format: 1, failures: [{ ...entry, cause: ["SELECT ORDERS, then INSERT ORDERS"] }] }),
    );
    expect(await statusOf(mirrored(movedTo("orders.py", "ORDERS")))).toBe(0);
  });

  it("is accepted by a baseline of 0.4.0, whose note an update keeps", async () => {
    const entry = { scenario: "race", verdict: "violation", check: "checker/as-if-serial", signature: pay, note: "later" };
    writeFileSync("known.json", JSON.stringify({ format: 1, failures: [entry] }));
    expect((await race({ findings: [first, other] }, ...baseline, "--bail")).status).toBe(0);
    expect(isNew(other, options().bail!.known)).toBe(false);
    await race({ findings: [first] }, ...baseline, "--update-baseline");
    expect(JSON.parse(read("known.json")).failures).toEqual([
      { ...entry, effect: "duplicate in payments", tests: [`${test.file} > ${test.name}`] },
    ]);
    writeFileSync("known.json", read("known.json").replace(`"signature": "${pay}",`, ""));
    expect((await race({ findings: [other] }, ...baseline, "--bail")).status).toBe(0);
    expect(options().bail).toBeUndefined();
  });

  it("is saved, and reported to GitLab, beside the first", async () => {
    await race({ findings: [first, other] }, "--save", "--reporter", "gitlab:a.json");
    expect([readdirSync("scenarios/regressions").length, JSON.parse(read("a.json")).length]).toEqual([2, 2]);
  });

  it("is announced, but the same cause on another route is not", async () => {
    vi.mocked(raceTests).mockImplementationOnce(async (_, listener) => {
      for (const finding of [first, findingOf(refund), other]) listener.finding(finding);
      return clean;
    });
    expect((await race({})).err.match(/^found: \S+ \S+/gm)).toEqual(Array(2).fill(`found: ${pay}`));
  });
});

describe("merge", () => {
  const shard = (index: number, result: Partial<SuiteResult>, ...flags: string[]) =>
    race(result, "--shard", `${index}/2`, "--out", `part${index}`, ...flags);
  const merge = (...flags: string[]) => type({}, "merge", "part1", "part2", ...flags);

  it("joins the findings and routes of all shards, and compares them with the baseline", async () => {
    await race({ findings: [findingOf(pay)] }, "--baseline", "known.json", "--update-baseline");
    await shard(1, { findings: [findingOf(pay)], coverage: coverageOf(pay) });
    expect(options().shard).toEqual({ index: 1, of: 2 });
    await shard(2, { findings: [findingOf(pay)], coverage: coverageOf(refund) });
    const { status, out } = await merge();
    expect([status, out]).toEqual([1, expect.stringContaining("10 tests wrote through 3 routes; 2 were raced, in 80 attempts")]);
    expect(JSON.parse(read("reports/summary.json")).campaigns[0].failures).toHaveLength(1);
    expect(await merge("--baseline", "known.json")).toMatchObject({
      status: 3,
      out: expect.stringContaining("/uploads was not raced"),
    });
    await shard(2, { coverage: allRaced(refund, "POST /uploads") });
    expect((await merge("--baseline", "known.json")).status).toBe(0);
    await shard(2, { problem: inconclusive });
    expect(await merge("--baseline", "known.json")).toMatchObject({ status: 3, out: expect.stringContaining("shard 2: --time") });
  });

  it("does not take a race for fixed or tried if its tests are in different shards", async () => {
    const partner = { test: { file: "test/refunds.test.js", name: "refunds" }, route: refund };
    const effects = [{ route: pay, name: "duplicate in payments", tests: [test, partner.test] }];
    const findings = [findingOf(pay, { effects, race: { ...findingOf(pay).race, partner } })];
    await race({ findings }, "--baseline", "known.json", "--update-baseline", "--save");
    await shard(1, {});
    await shard(2, { testsWithRequests: [[partner.test]] });
    const { out } = await merge("--baseline", "known.json");
    expect(out).not.toContain("no longer found");
    expect(out).toContain(`${pay} with ${refund} was not raced`);
    await shard(2, { testsWithRequests: [[test, partner.test]] });
    expect((await merge("--baseline", "known.json")).out).toContain("no longer found");
  });

  it("fails for an extra row if another shard shows that the app changes its table", async () => {
    const more = { severity: "extra-rows", tables: ["payments"], appendedTables: ["payments"] } as const;
    expect((await shard(1, { findings: [findingOf(pay, more)] })).status).toBe(0);
    await shard(2, { dataTables: ["payments"] });
    expect((await merge()).status).toBe(1);
  });

  it("is no pass if too little was raced, or if a shard is missing, damaged or of another command", async () => {
    const refusal = (hint: string) => ({ status: 2, err: expect.stringContaining(hint) });
    await shard(1, { coverage: coverageOf() });
    expect(await merge()).toMatchObject(refusal("part2: expected the race-shard.json"));
    expect(await type({}, "merge", "part1", "part1")).toMatchObject(refusal("each of 2 shards once, found 1, 1"));
    await shard(2, {}, "--skip", pay);
    expect(await merge()).toMatchObject(refusal("the same command"));
    await shard(2, { coverage: coverageOf() });
    expect((await merge()).status).toBe(3);
    writeFileSync("part2/race-shard.json", read("part2/race-shard.json").slice(0, 99));
    expect(await merge()).toMatchObject(refusal("damaged"));
  });
});

describe("a race file", () => {
  const found = { findings: [findingOf(pay)] };

  it("does not keep the consent of the command that wrote it", async () => {
    const { out } = await race(found, "--no-isolation");
    expect(out).toContain(`replay ${payFile} --no-isolation`);
    expect(read(payFile) + read("reports/summary.json")).not.toContain("isolation");
    writeFileSync(payFile, JSON.stringify({ ...JSON.parse(read(payFile)), isolation: false }));
    await type(found, "replay", payFile);
    expect(options()).toMatchObject({ isReplay: true, consent: undefined });
    await type(found, "replay", payFile, "--no-isolation");
    expect(options()).toMatchObject({ isReplay: true, consent: "flag" });
  });

  it("replays with the options of the command that wrote it", async () => {
    await race(found, "--setup", "make db", "--host", "redis=:6380", "--env", "DB={postgres.url}?a=b", "--ignore", "seen_at");
    const first = options();
    expect(first).toMatchObject({
      command: ["npm", "test", "--bail"],
      hosts: [{ kind: "redis", port: 6380 }],
      variables: { DB: "{postgres.url}?a=b" },
      consent: undefined,
    });
    expect(read(payFile)).not.toContain("payments");
    const { status, out } = await type(found, "replay", payFile);
    expect([status, out.includes("INSERT INTO payments")]).toEqual([1, true]);
    expect(options()).toEqual({ ...first, saved: [findingOf(pay).race], isReplay: true });
    expect((await type({}, "replay", "reports/race-POST-orders-id-pay")).status).toBe(0);
    expect((await type({}, "replay", payFile, "--seed", "3")).err).toContain("--seed: this option does not apply");
  });

  it("is recognized by a route with a secret, which is in no file's name", async () => {
    writeFileSync(".env", "HOOK_SECRET=open-sesame-door");
    const route = "POST /hooks/open-sesame-door";
    const result = { findings: [findingOf(route)], coverage: allRaced(route) };
    await race(result, "--save");
    expect(readdirSync(".", { recursive: true }).join()).not.toContain("sesame");
    const file = join("scenarios/regressions", readdirSync("scenarios/regressions")[0]);
    expect(read(file)).toContain("POST /hooks/{{secret:HOOK_SECRET}}");
    expect((await race(result)).out).not.toContain("was not raced");
    expect((await type({ coverage: allRaced(route) }, "replay", file)).out).toContain("1 was raced");
    await race(result, "--shard", "1/1", "--out", "shard");
    rmSync(".env");
    const merged = await type({}, "merge", "shard");
    expect([merged.status, merged.out.includes("was not raced")]).toEqual([1, false]);
  });

  it("is saved once, for `race` and not for `run`", async () => {
    await race(found, "--save");
    expect((await race(found, "--save")).out).toContain("scenarios/regressions/POST-orders-id-pay.race.json already exists");
    expect(options().saved).toEqual([findingOf(pay).race]);
    expect((await race({ coverage: coverageOf(refund) })).out).toContain(`.race.json: ${pay} was not raced`);
    writeFileSync("scenarios/a.yaml", "");
    expect(findScenarioFiles(["scenarios"])).toEqual(["scenarios/a.yaml"]);
  });

  it.each([
    ["{", "syntax error"],
    ['{ "format": 2 }', "needs a newer seedquake"],
    ['{ "format": 1, "command": [] }', 'field "command": expected the test command'],
    ['{ "format": 1, "command": ["x"], "hosts": ["db"] }', 'field "hosts.0": expected a database'],
  ])("is refused if it is %s", async (text, hint) => {
    mkdirSync("scenarios/regressions", { recursive: true });
    const file = "scenarios/regressions/a.race.json";
    writeFileSync(file, text);
    for (const { status, err } of [await race({}), await type({}, "replay", file)])
      expect([status, err]).toEqual([2, expect.stringContaining(hint)]);
    expect(raceTests).not.toHaveBeenCalled();
  });
});
