import { describe, expect, it } from "vitest";
import { inSimulation } from "../../../check/checkers/instruments.ts";
import type { Call } from "../call.ts";
import type { Difference } from "../compare/generated-values.ts";
import { archive, attempt, change, claim, invitation, type Model, race, step, transition } from "../testing/model-race.ts";
import { undecidedFindings } from "./accepted.ts";
import { isSameCause, wrongWritesOf } from "./causes.ts";
import { severityOf } from "./severity.ts";
import { type TableRoles, tableRolesOf } from "./table-roles.ts";

describe("the severity of a race", () => {
  it("is lowest where only the statuses differ", () => {
    expect(race(archive()).severity).toBe("status-differences");
  });

  it("tells an extra row in a log from one in another table", () => {
    expect(race(archive("audit")).severity).toBe("extra-rows");
    expect(race(archive("payments")).severity).toBe("wrong-data");
  });

  it("is wrong data if an acknowledged write is gone, although the rows are those of one ordering", () => {
    expect(race(claim).severity).toBe("wrong-data");
  });

  it("is wrong data if both requests spend the last unit, but not if both set a flag", () => {
    const severities = [change(1, 0), change(60, 100, { amount: 40 }), change(0, 1)].map(
      (model) => race(model, ["status-differences"]).severity,
    );
    expect(severities).toEqual(["wrong-data", "wrong-data", "status-differences"]);
  });

  it("is wrong data if a single-use token is accepted twice, but not if a log-out is", () => {
    const spend = (call: Call, user: object): Model => ({
      tables: { tokens: [{ token: "sample" }], users: [{ id: 1, verified: false }] },
      calls: [call, call],
      steps: [step("SELECT", ["tokens"]), step("DELETE", [], ["tokens"]), step("UPDATE", [], ["users"])],
      check: ({ tokens }) => (tokens!.length === 0 ? 401 : undefined),
      write: ({ tokens, users }) => [tokens!.pop(), Object.assign(users![0]!, user)],
    });
    const body = { token: "sample" };
    expect(race(spend({ f: "POST /verify", url: "/verify", body }, { verified: true })).severity).toBe("wrong-data");
    expect(race(spend({ f: "POST /logout", url: "/logout", body }, {})).severity).toBe("status-differences");
  });

  it("fails unless `allow` lists it, and is then listed with the line that hides it", () => {
    expect(race(archive("audit")).status).toBe("failed");
    expect(race(archive("payments"), ["extra-rows"]).status).toBe("failed");
    const { status, findings } = race(archive("audit"), ["extra-rows"]);
    expect([status, findings.all]).toEqual(["held", []]);
    expect(undecidedFindings(findings.accepted).map(({ text }) => text)).toEqual([
      expect.stringMatching(/extra row .* in audit .* ignore: \["audit"\]/),
    ]);
  });
});

it("takes two races for one cause if they bypass the same check, whatever they go on to write", () => {
  const causeOf = (model: Model) => race(model).findings.all[0]!.cause!;
  const [payment, audit] = [causeOf(archive("payments")), causeOf(archive("audit"))];
  expect(isSameCause(payment, audit)).toBe(true);
  expect(isSameCause(audit, causeOf(transition({ amount: 40 }, undefined, 404)))).toBe(false);
  expect(isSameCause({ ...payment, bypassedCheck: undefined }, payment)).toBe(false);
  const counting = archive("audit");
  counting.steps[0] = step("SELECT", ["posts"], [], "SELECT count(*)");
  expect(isSameCause(payment, causeOf(counting))).toBe(false);
  expect(causeOf(transition({ amount: 40 })).bypassedCheck).toBeUndefined();
});

it("takes two races for one cause if the same statement writes what differs", () => {
  const update = (...assigns: string[]) => ({ ...step("UPDATE", [], ["shops"]), assigns });
  const steps = [step("SELECT", ["shops"]), update("name", "slug"), step("SELECT", ["shops"]), update("visits")];
  const causeOf = (field: string, ...serial: { steps: typeof steps }[]) => ({
    conflicts: [field],
    tables: ["shops"],
    wrongWrites: wrongWritesOf(steps, [{ store: "sql", source: "shops", kind: "value", field } as Difference], serial),
  });
  expect(["slug", "visits"].map((field) => isSameCause(causeOf("name"), causeOf(field)))).toEqual([true, false]);
  const refusedAfter = (text: string) => ({ steps: [step("SELECT", ["shops"], [], text)] });
  expect(isSameCause(causeOf("name", refusedAfter("SELECT *")), causeOf("slug", refusedAfter("SELECT count(*)")))).toBe(false);
});

it("states the wrong data, and not the log that quotes it", () => {
  const { findings } = race({
    tables: { audit: [], totals: [{ id: 1, sum: 10 }] },
    calls: [0, 1].map(() => ({ f: "POST /add", url: "/add" })),
    steps: [step("SELECT", ["totals"]), step("UPDATE", [], ["totals"]), step("INSERT", [], ["audit"])],
    check: () => undefined,
    write({ audit, totals }, _, read) {
      totals![0]!["sum"] = Number(read["totals"]![0]!["sum"]) + 10;
      audit!.push({ now: totals![0]!["sum"] });
    },
  });
  expect(findings.all[0]!.sentence).toContain("the table totals has sum 20");
});

describe("the role of a table", () => {
  const appending = (table: string, count: number) =>
    ["a", "b", "c"].slice(0, count).map((name) => [`POST /${name}`, { steps: [step("INSERT", [], [table])] }] as const);
  const reading = (f: string, table: string) => [f, { steps: [step("SELECT", [table])] }] as const;
  const edit = { state: "done" };

  it("is a log if three operations append to it and no write reads it, whatever a page lists", () => {
    const appends = [...appending("audit", 3), ...appending("orders", 3), ...appending("payments", 2)];
    const readBack = ["POST /d", { steps: [step("INSERT", [], ["audit"]), step("SELECT", ["audit"])] }] as const;
    const roles = tableRolesOf([...appends, readBack, reading("POST /e", "orders"), reading("GET /audit", "audit")]);
    expect(roles).toEqual({ audit: "log", orders: "consulted" });
  });

  it.each([
    ["the history of an edit", transition({ what: "edited" }, edit), "extra-rows"],
    ["the history of a step that is taken once", transition({ from: "open", to: "done" }, undefined, 409), "extra-rows"],
    ["the result of such a step", transition({}, undefined, 409), "wrong-data"],
    ["the same, if repeating it is no error", transition({}), "wrong-data"],
    ["a payment of the total during an edit", transition({ value: 40 }, edit), "wrong-data"],
    ["a payment of a fixed fee during an edit", transition({ value: "2.50" }, edit), "wrong-data"],
    ["a session without a password", invitation(true, {}), "wrong-data"],
  ])("is decided for %s", (_, model, severity) => {
    expect(race(model).severity).toBe(severity);
  });

  it("is data if a sent amount equals a key by chance, but not if the request looks that key up", () => {
    const severityWith = (text: string) => {
      const model = transition({ value: 5 }, { value: 5 });
      model.tables["orders"]!.push({ id: 5, state: "open", total: 9 });
      model.steps[0] = step("SELECT", ["orders"], [], text);
      return race(model, [], { entries: "log" }).severity;
    };
    expect(severityWith("SELECT * FROM orders WHERE id = 7")).toBe("wrong-data");
    expect(severityWith("SELECT * FROM orders WHERE id IN (5, 7)")).toBe("extra-rows");
  });

  it("is data if another write uses what looks like a history", () => {
    expect(race(transition({}, edit), [], { entries: "data" }).severity).toBe("wrong-data");
  });
});

it("names every route whose statuses differ in a line of its own", () => {
  const routes = ["a", "b", "c", "d", "e"].map((name) => `POST /${name}`);
  const findings = routes.map((f) => ({ f, sentence: "", impact: { severity: "status-differences", tables: [] } as const }));
  expect(undecidedFindings(findings).map(({ text }) => text)).toEqual(
    routes.map((f) => expect.stringMatching(new RegExp(`race of ${f} does harm`))),
  );
});

describe("a race in a test suite", () => {
  function judge(model: Model, roles: TableRoles = {}) {
    const { impact, effects } = attempt(model, [], roles, inSimulation, true).findings.all[0]!;
    return [severityOf(impact, roles), ...effects!.names, ...effects!.appendedTables];
  }

  it("is undecided for an appended row, unless that holds an amount, its table was read first, or a write changes that table", () => {
    const checked = transition({});
    checked.steps.unshift(step("SELECT", ["entries"]));
    expect(judge(transition({}), { entries: "consulted" })).toEqual(["extra-rows", "entries"]);
    expect(judge(transition({}), { entries: "data" })).toEqual(["wrong-data", "entries"]);
    expect(judge(transition({ at: 1_800_000_000 }))).toEqual(["extra-rows", "entries"]);
    // The order's total, three times that, and a fixed fee.
    for (const model of [...[40, 120, 500].map((value) => transition({ value })), checked])
      expect(judge(model)).toEqual(["wrong-data", "duplicate in entries"]);
  });

  it("takes a table for data if a write updates it, but not if a cascade empties it", () => {
    const steps = [step("UPDATE", [], ["tours"]), step("DELETE", [], ["timeline"]), step("DELETE", [], ["stops"])];
    expect(tableRolesOf([["POST /a", { steps }]])).toMatchObject({ tours: "data", timeline: "consulted" });
  });

  it("has an effect for each lost column, and none for a log that quotes them", () => {
    const model: Model = {
      tables: { audit: [], cards: [{ id: 1, uses: 0, cents: 0 }] },
      calls: [0, 1].map(() => ({ f: "POST /add", url: "/add" })),
      steps: [step("SELECT", ["cards"]), step("UPDATE", [], ["cards"]), step("INSERT", [], ["audit"])],
      check: () => undefined,
      write({ audit, cards }, _, read) {
        const { uses, cents } = read["cards"]![0] as { uses: number; cents: number };
        Object.assign(cards![0]!, { uses: uses + 1, cents: cents + 500 });
        audit!.push({ what: `use ${uses}` });
      },
    };
    expect(judge(model)).toEqual(["wrong-data", "lost update in cards.cents", "lost update in cards.uses"]);
    expect(judge(change(0, 1))).toEqual(["status-differences", "broken limit in cards"]);
  });
});
