/** Executes both examples of every named rule, and keeps the list and the code in agreement. */

import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, it } from "vitest";
import { onRealProcesses } from "../../../check/checkers/instruments.ts";
import { Activities } from "../../../hosts/common/activities.ts";
import { describeRun } from "../../../hosts/simulated-databases/sqlite/statements.ts";
import { withoutSkippedKeys } from "../compare/renumbering.ts";
import { type Example, spendingRuleIn } from "../testing/effects.ts";
import { executionOf, learnFrom, mismatchBetween, type Sketch, type SketchedRequest } from "../testing/executions.ts";
import { archive, change, claim, invitation, race, transition, visit } from "../testing/model-race.ts";
import { tableRolesOf } from "./table-roles.ts";
import { type RuleName, verdictRules } from "./verdict-rules.ts";

/** "passes", "fails", or the name of the rule that tolerates a difference or finds the spending. */
type Outcome = "passes" | "fails" | RuleName;

function compare(...parameters: Parameters<typeof mismatchBetween>): Outcome {
  const { differences, tolerated } = mismatchBetween(...parameters);
  return differences.length > 0 ? "fails" : (tolerated[0]?.rule ?? "passes");
}

const spend = (example: Example): Outcome => spendingRuleIn(example) ?? "passes";
const rank = (...parameters: Parameters<typeof race>): Outcome =>
  race(...parameters).severity === "wrong-data" ? "fails" : "passes";
const row = (value: unknown, more: Sketch = {}): Sketch => ({ tables: { things: [{ value }] }, ...more });
const read = (gets: unknown): SketchedRequest => ({ f: "GET /orders", last: true, gets });
const shows = (gets: unknown): Sketch => ({ requests: [read(gets)] });
const created = (id: number): SketchedRequest => ({ status: 201, gets: { id } });
const twice = (f: string, second: number): Sketch => ({ requests: [{ f }, { f, status: second }] });
const letters = (variation: number): string => ["qwe", "asd", "yxc", "rtz", "fgh"][variation]!;
const time = (rest: string): string => `2026-01-01T10:${rest}.000Z`;

/** For each rule, its passing or its failing example, as `verdictRules` describes it. */
const examples: Readonly<Record<RuleName, (fails: boolean) => Outcome>> = {
  "generated-value": (fails) => compare(row(fails ? null : "z9"), row("k1"), () => row("m2")),
  "recurring-word": (fails) =>
    fails ? compare(shows("paid"), shows("declined")) : compare(shows("uio"), shows(letters(0)), (nth) => shows(letters(nth))),
  "generated-word": (fails) =>
    compare(row(`code zx9 ${fails ? "revoked" : "sent"}`), row("code kq1 sent"), () => row("code 7ab sent")),
  "generated-key": (fails) => {
    const rights = (id: string): Sketch => row({ everyone: "read", [id]: "write" });
    return fails
      ? compare(shows({ 1: 10, 2: 0 }), shows({ 1: 0, 2: 10 }))
      : compare(rights("uio"), rights(letters(0)), (nth) => rights(letters(nth)));
  },
  "generated-name": (fails) => {
    const sessions = (...ids: string[]): Sketch => ({
      tables: Object.fromEntries(ids.map((id) => [`redis session:${id}:user`, [{ value: "ann" }]])),
    });
    return compare(sessions("uio", ...(fails ? ["jkl"] : [])), sessions(letters(0)), (nth) => sessions(letters(nth)));
  },
  "real-clock": (fails) => {
    const state = { can: onRealProcesses };
    return compare(row(fails ? "2026-02-01T10:00:00.000Z" : time("00:01"), { state }), row(time("00:00"), { state }));
  },
  "time-of-start": (fails) =>
    compare(row(time(fails ? "01:00" : "00:01")), row(time("00:00")), undefined, { also: ["background"] }),
  "replica-name": (fails) => {
    const state = { hostNames: ["worker-1", "worker-2", "api-1"] };
    return compare(row(fails ? "api-1" : "worker-2", { state }), row("worker-1", { state }));
  },
  "rounding-error": (fails) => compare(row(fails ? 0.61 : 0.1 + 0.2 + 0.3), row(0.6)),
  "written-by-reads": (fails) => {
    const page = (views: number, stock: number): Sketch => ({
      tables: { pages: [{ views, stock }] },
      tablesAfterReads: { pages: [{ views: views + 1, stock }] },
    });
    return compare(page(1, fails ? 4 : 3), page(2, 3));
  },
  "renumbered-id": (fails) => {
    const orders = (ann: number, bob: number, count: number): Sketch => ({
      requests: [
        created(ann),
        created(bob),
        read({
          count,
          orders: [
            { number: ann, by: "ann" },
            { number: bob, by: "bob" },
          ],
        }),
      ],
    });
    return compare(orders(2, 1, fails ? 1 : 2), orders(1, 2, 2));
  },
  "possible-id": (fails) =>
    compare(
      { requests: [{ status: 409 }, created(2), read({ latest: fails ? 3 : 2 })] },
      { requests: [undefined, created(1), read({ latest: 1 })] },
    ),
  "exchanged-values": (fails) => {
    const items = (ann: number, bob: number): Sketch =>
      shows([
        { by: "ann", number: ann },
        { by: "bob", number: bob },
      ]);
    return compare(items(fails ? 1 : 2, 1), items(1, 2));
  },
  "skipped-key": (fails) => {
    const seeded = (id: number, role: number): Sketch => ({ tables: { roles: [{ id }], users: [{ role }] } });
    const { differences } = mismatchBetween(seeded(2, fails ? 3 : 2), seeded(1, 1));
    return withoutSkippedKeys(differences, executionOf(seeded(1, 1))).length > 0 ? "fails" : "passes";
  },
  "duplicate-id": (fails) => {
    const invoices = (...numbers: number[]): Sketch => ({
      tables: { invoices: numbers.map((n, i) => ({ id: numbers[0]! + i, number: `INV-${n}` })) },
    });
    return compare(invoices(3, fails ? 3 : 4), invoices(1, 2), () => invoices(101, 102));
  },
  "temporary-refusal": (fails) => compare(twice("PUT /note", fails ? 400 : 409), { requests: [{ f: "PUT /note" }] }),
  "writing-get": (fails) => {
    const f = fails ? "GET /offer/redeem" : "GET /offer";
    return compare(twice(f, 200), twice(f, 404));
  },
  "outcome-flag": (fails) =>
    compare(
      { requests: [{ gets: { ok: true }, commits: "codes" }] },
      { requests: [{ gets: { ok: false }, ...(!fails && { commits: "codes" }) }] },
    ),
  "deleted-twice": (fails) => compare(twice("DELETE /note", 204), twice("DELETE /note", fails ? 403 : 404)),
  "left-by-refusal": (fails) =>
    compare(
      {
        requests: [{}, { status: 409, commits: fails ? "accounts" : "conflicts" }],
        tables: { conflicts: fails ? [] : [{ note: 1 }], accounts: [{ balance: fails ? 5 : 9 }] },
      },
      { requests: [{}], tables: { conflicts: [], accounts: [{ balance: 9 }] } },
    ),
  "compensated-call": (fails) =>
    compare(
      { ...twice("POST /pay", 409), tables: { "POST pay/charges": [{}, {}], ...(!fails && { "POST pay/refunds": [{}] }) } },
      { requests: [{ f: "POST /pay" }], tables: { "POST pay/charges": [{}] } },
    ),
  "call-after-fault": (fails) =>
    compare(
      { hasFault: true },
      { tables: { "POST mail/send": [{}] } },
      undefined,
      fails ? { "side-effects": "exactly-once" } : {},
    ),
  "outbox-attempts": (fails) => {
    const outbox = (attempts: number, amount: number): Sketch => ({
      tables: { outbox: [{ attempts, amount }] },
      state: { outboxes: ["outbox"] },
    });
    return compare({ ...outbox(2, fails ? 20 : 10), hasFault: true }, outbox(1, 10));
  },
  "log-table": (fails) => {
    const sql = `INSERT INTO audit VALUES ('${"long ".repeat(100)}') ${fails ? "ON CONFLICT DO UPDATE SET n = n + 1" : ""}`;
    const statement = describeRun(sql, { rowCount: 1 }, { reads: new Set(), writes: new Set(["audit"]) });
    const steps = [{ ...new Activities().stepOf({ ...statement, from: "api", connection: 1 }, "api")!, turn: 0 }];
    return rank(archive("audit"), [], tableRolesOf(["a", "b", "c"].map((operation) => [operation, { steps }] as const)));
  },
  "history-row": (fails) => rank(transition({}, { state: "done" }, fails ? 409 : undefined)),
  "appended-amount": (fails) => rank(transition(fails ? { value: 40 } : {}), [], { entries: "log" }),
  "second-session": (fails) => rank(invitation(!fails)),
  "visit-row": (fails) => rank(visit(fails ? "plan" : "at")),
  "lost-write": (fails) => rank(fails ? claim : archive()),
  "received-value": (fails) =>
    spend({
      body: { code: "abc" },
      rows: { codes: [{ code: "abc" }, null] },
      gets: { value: "k7x" },
      generated: ["k7x", "m2q"],
      refusal: { status: 400, body: fails ? {} : { value: "m2q" } },
    }),
  "drifting-number": (fails) => {
    const value = fails ? "482-113-907" : "123";
    return spend({ body: { code: "abc" }, rows: { codes: [{ code: "abc" }, null] }, gets: { value }, generated: [value] });
  },
  "plain-removal": (fails) => {
    const call = { f: `${fails ? "POST" : "DELETE"} /cards/{id}`, url: "/cards/7" };
    return rank({ ...change(1, 0), calls: [call, call] }, ["status-differences"]);
  },
  "replaced-secret": (fails) =>
    spend({
      body: { token: "signed" },
      rows: { users: [{ hash: "old", state: "open" }, fails ? { hash: "k7x" } : { state: "closed" }] },
      generated: ["k7x"],
    }),
  "redeemed-value": (fails) =>
    spend({
      body: { code: "abc" },
      rows: { invitations: [{ code: "abc" }, null], users: [{ isMember: false }, { isMember: fails }] },
    }),
  "spent-amount": (fails) => rank(fails ? change(1, 0) : change(0, 1), ["status-differences"]),
};

/** The outcomes of the rules that report their own name. */
const namedOutcomes: Readonly<Partial<Record<RuleName, readonly [passing: Outcome, failing: Outcome]>>> = {
  "possible-id": ["possible-id", "fails"],
  "exchanged-values": ["possible-id", "fails"],
  "left-by-refusal": ["left-by-refusal", "fails"],
  "compensated-call": ["compensated-call", "fails"],
  "call-after-fault": ["call-after-fault", "fails"],
  "outbox-attempts": ["outbox-attempts", "fails"],
  "received-value": ["passes", "received-value"],
  "drifting-number": ["passes", "received-value"],
  "replaced-secret": ["passes", "replaced-secret"],
  "redeemed-value": ["passes", "redeemed-value"],
};

const names = Object.keys(verdictRules) as RuleName[];

it.each(names)("the rule %s passes one example and fails the other", (name) => {
  expect([examples[name](false), examples[name](true)]).toEqual(namedOutcomes[name] ?? ["passes", "fails"]);
});

describe("a word in a response", () => {
  it.each([
    ["paid", "declined"],
    ["Paid", "Declined"],
    ["OK", "FAILED"],
  ])("that is %s or %s by chance is listed, and rules out a verdict if the writes vary with it", (...words) => {
    const { evidence, unsteady } = learnFrom(shows(words[0]), (nth) => shows(words[nth % 2]));
    expect([unsteady, evidence.observations()]).toMatchObject([[], [{ text: expect.stringContaining("only in GET /orders,") }]]);
    const outcome = (nth: number): Sketch => ({ requests: [nth % 2 === 0 ? { commits: "orders" } : {}, read(words[nth % 2])] });
    expect(learnFrom(outcome(0), outcome).unsteady).toHaveLength(1);
  });
});

it("compares the numbers in a text whose generated word happens to be equal", () => {
  expect(compare(row("code kqz total 20"), row("code kqz total 10"), () => row("code zxy total 10"))).toBe("fails");
});

it("only warns about a reference to one of two exchanged ids", () => {
  const profile = (ann: number, bob: number): Sketch => ({
    requests: [
      created(ann),
      created(bob),
      read({
        first: ann,
        all: [
          { id: ann, by: "ann" },
          { id: bob, by: "bob" },
        ],
      }),
    ],
  });
  expect(compare(profile(2, 1), profile(1, 2))).toBe("possible-id");
});

it("warns about a count in a list that equals a skipped id, but not about the id", () => {
  const outcomes = ["taken", "id"].map((field) =>
    compare(
      { requests: [{ status: 409 }, created(2), read([{ [field]: 2 }])] },
      { requests: [undefined, created(1), read([{ [field]: 1 }])] },
    ),
  );
  expect(outcomes).toEqual(["possible-id", "passes"]);
});

it("knows a generated Redis key that looks like a word only by chance", () => {
  const keyed = (id: string): Sketch => ({ tables: { "redis session:*": [{ key: [id], value: "ann" }] } });
  expect(compare({ tables: { "redis session:face": [{ value: "ann" }] } }, keyed("3f2b"), () => keyed("c81e"))).toBe("passes");
});

it("has the rules that the code names, and no others", () => {
  const folders = ["..", "../../../hosts/common/api-client"].map((path) => join(import.meta.dirname, path));
  const code = folders
    .flatMap((folder) => readdirSync(folder, { recursive: true, encoding: "utf8" }).map((path) => ({ folder, path })))
    .filter(({ path }) => path.endsWith(".ts") && !/\.test\.ts$|verdict-rules|testing|node_modules/.test(path))
    .map(({ folder, path }) => readFileSync(join(folder, path), "utf8"))
    .join("\n");
  const tagged = [...code.matchAll(/\bRule: ([a-z]+-[a-z-]+)\./g)].map(([, name]) => name!);
  expect(new Set([...tagged, ...names.filter((name) => code.includes(`"${name}"`))])).toEqual(new Set(names));
});
