/** An app keeps its behaviour and changes its form. Every route must keep its verdict and its class, under `run` and under `race`. */

import { mkdtempSync, realpathSync, rmSync, symlinkSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, expect, it } from "vitest";
import { outcomeOf } from "../../dev/testing/corpus/results.ts";
import { lacks } from "../../hosts/live/databases/testing/servers.ts";
import { raceTests } from "../test-suites/race-tests.ts";
import { expectedOf, formsOf, simulatedApp, writeSuite } from "./testing/forms.ts";

const root = realpathSync(mkdtempSync(join(tmpdir(), "forms-")));
symlinkSync(join(import.meta.dirname, "../../../node_modules"), join(root, "node_modules"), "junction");
afterAll(() => rmSync(root, { recursive: true }));

const forms = formsOf(1);

it.each(forms)("run gives the same results with tokens of $tokenLength $alphabet in $year", async (form) => {
  const expected = expectedOf(form);
  const { routes, details } = await outcomeOf(simulatedApp(form), mkdtempSync(join(root, "app-")), Object.keys(expected), 1);
  expect(routes, `${JSON.stringify(form)}\n${details}`).toEqual(expected);
});

it.skipIf(lacks("postgres") || lacks("redis-server"))("race gives the same results in every form", async () => {
  const folder = mkdtempSync(join(root, "suite-"));
  writeSuite(folder, forms);
  let output = "";
  const { findings, coverage, problem } = await raceTests(
    {
      command: ["node", "--test", "app.test.js"],
      folder,
      consent: "option" as const,
      hosts: [],
      variables: { DATABASE_URL: "{postgres.url}", REDIS_URL: "{redis.url}" },
      settings: { allow: ["server-errors", "extra-rows", "status-differences"] },
      saved: [],
      isReplay: false,
    },
    { output: (text) => (output += text), progress() {}, finding() {} },
  );
  const results = coverage.operations.map(({ name, status }) => {
    const finding = findings.find(({ violation }) => violation.code === name);
    return [name, finding?.severity ?? (status === "exercised" ? "passes" : status)];
  });
  const details = [problem?.sentence, ...findings.map(({ violation }) => violation.sentence), output].join("\n");
  expect(Object.fromEntries(results), details).toEqual(Object.assign({}, ...forms.map(expectedOf)));
});
