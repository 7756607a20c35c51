/** What the search races, on one app that has each route in a wrong and a right version. */

import { cpSync, mkdtempSync, realpathSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, it, onTestFinished, vi } from "vitest";
import { installSet, packageSets } from "../../../dev/testing/packages.ts";
import { lacks, lacksIsolation } from "../../../hosts/live/databases/testing/servers.ts";
import { raceTests } from "../race-tests.ts";
import type { SavedRace, SuiteListener, SuiteOptions, SuiteResult } from "../result.ts";

const folder = realpathSync(mkdtempSync(join(tmpdir(), "seedquake-paths-")));
beforeAll(() => {
  cpSync(join(import.meta.dirname, "../../../dev/testing/fixtures/race-shop"), folder, { recursive: true });
  installSet(packageSets.raceShop, folder);
}, 300_000);
afterAll(() => rmSync(folder, { recursive: true, force: true }));

async function race(side: "wrong" | "right", tests?: readonly string[], saved: readonly SavedRace[] = []): Promise<SuiteResult> {
  let output = "";
  const result = await raceTests(
    {
      command: ["node", "--test", "test/paths/paths.spec.js"],
      folder,
      consent: "option" as const,
      hosts: [],
      variables: { SIDE: side, ...(tests && { TESTS: tests.join() }) },
      settings: {},
      saved,
      isReplay: saved.length > 0,
    },
    { output: (text) => (output += text), progress() {}, finding() {} },
  );
  expect(result.tests, output).toMatchObject({ disturbed: [], failing: [], failsByItself: false });
  return result;
}

const racesOf = ({ findings }: SuiteResult): string[] =>
  [...new Set(findings.map(({ race }) => `${race.route}: ${race.variation}`))].sort();

describe.skipIf(lacks("postgres"))("the search of a test suite", () => {
  let all: SuiteResult;

  beforeAll(async () => {
    all = await race("wrong");
  }, 300_000);

  it("finds the races that need a later path, a later state or another partner", () => {
    expect(racesOf(all)).toEqual([
      "GET /wrong/carts/{id}: other request",
      "PATCH /wrong/profiles/{id}: other request",
      "POST /wrong/books/{id}/feature: sibling row",
      "POST /wrong/coupons/{id}: copy",
      "POST /wrong/form/{step}: one before a limit",
      "POST /wrong/loans: fresh key",
      "POST /wrong/seats/right: the request that caused its refusal",
      "PUT /wrong/nodes/{id}: swapped ids",
    ]);
  });

  it("finds nothing in the right routes, and races all but the one that empties the database", async () => {
    const right = await race("right");
    expect(racesOf(right)).toEqual([]);
    expect(right.coverage.operations.filter(({ status }) => status !== "exercised")).toEqual([
      { name: "POST /start-over", status: "not-reached", reason: "it only empties the database" },
    ]);
    expect(right.coverage.operations).toHaveLength(11);
    expect(right.coverage.pairs.filter(({ status }) => status !== "held")).toEqual([]);
  });

  it("finds no less with more tests, or with the tests in another order", async () => {
    const few = racesOf(await race("wrong", ["three books", "small coupon"]));
    expect(few).toHaveLength(2);
    // In `all`, each of the two follows a test on the same code path whose state has no race. Here these tests come last.
    const reversed = racesOf(await race("wrong", ["city", "name", "three books", "two shelves", "small coupon", "large coupon"]));
    expect(reversed).toEqual(expect.arrayContaining(few));
    expect(reversed).toEqual(racesOf(all).filter((one) => /books|coupons|profiles/.test(one)));
  });

  it("repeats the saved races that have a partner", async () => {
    const saved = all.findings.flatMap(({ race }) => (race.partner === undefined ? [] : [race]));
    expect(racesOf(await race("wrong", undefined, saved))).toEqual(
      racesOf(all).filter((one) => /carts|profiles|seats/.test(one)),
    );
  });
});

describe.skipIf(lacks("postgres"))("a parcel that is shipped twice", () => {
  function ship(more: Partial<SuiteOptions>, listener: Partial<SuiteListener> = {}): Promise<SuiteResult> {
    const command = ["node", "--test", "test/paths/parcels.spec.js"];
    const options = {
      command,
      folder,
      consent: "option" as const,
      hosts: [],
      variables: {},
      settings: {},
      saved: [],
      isReplay: false,
    };
    return raceTests({ ...options, ...more }, { output() {}, progress() {}, finding() {}, ...listener });
  }

  it("fails if the route that changes parcels is skipped, and in the replay of a race of this or an earlier release", async () => {
    const [finding] = (await ship({ settings: { skip: ["POST /deliver"] } })).findings;
    expect(finding!.severity).toBe("wrong-data");
    for (const race of [finding!.race, { ...finding!.race, dataTables: undefined }])
      expect((await ship({ saved: [race], isReplay: true })).findings).toMatchObject([{ severity: "wrong-data" }]);
  });

  it.skipIf(lacksIsolation())("is found before --time ends the second pass, whose rest is named", async () => {
    vi.useFakeTimers({ toFake: ["setTimeout"] });
    onTestFinished(() => void vi.useRealTimers());
    // The first test never ends in the second pass, and the time runs out when that pass has found the race again.
    const variables = { HANGS: "" };
    const finding = (): void => {
      if (variables.HANGS) vi.advanceTimersByTime(3_600_000);
      variables.HANGS = "1";
    };
    const result = await ship({ consent: undefined, timeMs: 3_600_000, variables }, { finding });
    expect(result.findings).toMatchObject([{ severity: "wrong-data" }]);
    expect(result.coverage.operations.map(({ status }) => status)).toEqual(["exercised", "exercised"]);
    expect(result.problem?.sentence).toContain("--time ended the run after the first attempts of every route");
    expect(result.notes[0]).toMatch(/all but the first attempts of the tests from "ships" on, and so of .*POST \/deliver/);
  });
});
