import { describe, expect, it } from "vitest";
import { type Impact, wrongData } from "../../races/checks/severity.ts";
import type { TimedStatement } from "../result.ts";
import type { ConfirmedRace } from "../search/search.ts";
import { FindingList } from "./finding-list.ts";
import { sitesOutsideHelpers } from "./sites.ts";

const route = "POST /notes";
const extraRow: Impact = { severity: "extra-rows", tables: ["history"], shown: { history: "appended" } };

/** Both requests read `table` at `line`, and then write it on the next line with `verb`. */
function raceOf(sentence: string, impact: Impact, table: string, line: number, verb = "UPDATE", column = "text") {
  const statements = (["o1 read", "o2 read", "o2 write", "o1 write"] as const).map((name, atUs) => {
    const [operation, isRead] = [name.slice(0, 2), name.endsWith("read")];
    const statement = { operation, ...(isRead ? { verb: "SELECT", reads: [table] } : { verb, writes: [table] }) };
    return { atUs, statement, site: `notes.py:${line + Number(!isRead)}` };
  });
  const effects = { names: impact === wrongData ? [`lost update in ${table}.${column}`] : [], appendedTables: ["history"] };
  const race = {
    finding: { impact, effects, cause: { conflicts: [], tables: impact === wrongData ? [table] : impact.tables } },
    violation: {
      family: "checker",
      check: "as-if-serial",
      code: route,
      sentence,
      data: { pattern: "lost update", remedy: "lock" },
    },
    execution: { attempts: new Map(["o1", "o2"].map((id) => [id, { id, input: {} }])) },
    race: { route, schedule: [] },
  };
  return [race as unknown as ConfirmedRace, statements as unknown as TimedStatement[]] as const;
}

function listOf(...races: ReturnType<typeof raceOf>[]) {
  const list = new FindingList({ tableRoles: () => ({}) }, {}, () => {});
  for (const race of races) list.add(...race);
  return list.all().map(({ violation }) => violation);
}

describe("the findings of a route", () => {
  const [weak, strong] = [raceOf("extra row", extraRow, "notes", 5), raceOf("lost edit", wrongData, "notes", 5)];

  it("keep the strongest evidence for an effect, in whichever order it was found", () => {
    for (const races of [
      [weak, strong],
      [strong, weak],
    ])
      expect(listOf(...races)).toMatchObject([{ sentence: "lost edit" }]);
  });

  it("have one entry for each effect, whatever their lines are", () => {
    const sentences = listOf(
      strong,
      raceOf("again", wrongData, "notes", 20),
      raceOf("other", wrongData, "notes", 5, "UPDATE", "tag"),
    );
    expect(sentences).toMatchObject([{ sentence: "lost edit" }, { sentence: "other" }]);
  });

  it("have no remedy for a lost update if the conflict overwrites nothing", () => {
    const remedies = listOf(strong, raceOf("other", wrongData, "tags", 20, "INSERT")).map((one) => Object(one).data.remedy);
    expect(remedies).toEqual(["lock", undefined]);
  });

  it("have no remedy if the request locks the row before it writes", () => {
    const [race, statements] = strong;
    const lock = { atUs: 2.5, statement: { operation: "o1", verb: "SELECT", reads: ["notes"], writes: ["notes"] } };
    expect(Object(listOf([race, statements.toSpliced(3, 0, lock as never)])[0]).data.remedy).toBeUndefined();
  });
});

describe("the effects of a finding", () => {
  function judge([race, statements]: ReturnType<typeof raceOf>, finding: object, all = statements) {
    const list = new FindingList({ tableRoles: () => ({ history: "data" }) }, {}, () => {});
    list.add({ ...race, finding: { ...race.finding, ...finding } }, all);
    return list.all().flatMap(({ severity, effects }) => [severity, ...effects.map(({ name }) => name)]);
  }

  it("are wrong data for an extra row in a table that the app changes, unless that row is a session", () => {
    const severityAs = (role: string) =>
      judge(raceOf("", extraRow, "notes", 5), { impact: { ...extraRow, shown: { history: role } } })[0];
    expect(["appended", "sessions"].map(severityAs)).toEqual(["wrong-data", "extra-rows"]);
  });

  it("name the tables of a deadlock, whichever request is aborted", () => {
    const deadlock = (waiting: string, aborted: string) =>
      judge(raceOf("", wrongData, "notes", 5), { kind: "server-error", effects: undefined }, [
        { statement: { writes: ["audit"] } },
        { statement: { writes: [waiting], blocked: true } },
        { statement: { writes: [aborted], error: "40P01 deadlock detected" } },
      ] as never)[1];
    expect([deadlock("a", "b"), deadlock("b", "a")]).toEqual(Array(2).fill("deadlock in a, b"));
  });

  it("name the table at which a request without a response waits", () => {
    const statements = [{ statement: { writes: ["audit"] } }, { statement: { writes: ["a"], blocked: true } }] as never;
    expect(judge(raceOf("", wrongData, "notes", 5), { kind: "no-response", effects: undefined }, statements)[1]).toBe(
      "no response in a",
    );
  });
});

it("places a statement at its first line outside shared helpers", () => {
  const statements = [
    ["read", "db:2 db:9 pay:4 app:1"],
    ["write", "db:2 db:9 pay:6 app:1"],
    ["log", "audit:3 pay:7"],
    ["log", "audit:3 refund:7"],
    ["other", "db:2"],
  ].map(([shape = "", stack = ""]) => ({ shape, stack: stack.split(" ") }));
  expect(sitesOutsideHelpers(statements)).toEqual(["pay:4", "pay:6", "audit:3", "audit:3", "db:2"]);
});
