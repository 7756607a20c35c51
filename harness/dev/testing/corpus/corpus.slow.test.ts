/** Every kind of race and of false alarm keeps its verdict and its class. Run one app with `npm run test:corpus -- -t <name>`. */

import { mkdtempSync, rmSync, symlinkSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, expect, it } from "vitest";
import { severities } from "../../../web/races/checks/severity.ts";
import type { CorpusApp, RouteResult } from "./corpus-app.ts";
import * as falseAlarms from "./false-alarms.ts";
import * as inputs from "./input-races.ts";
import * as interruptions from "./interruptions.ts";
import { knownErrors } from "./known-errors.ts";
import * as requests from "./request-races.ts";
import { outcomeOf } from "./results.ts";
import * as services from "./service-races.ts";

const root = mkdtempSync(join(tmpdir(), "corpus-"));
symlinkSync(join(import.meta.dirname, "../../../../node_modules"), join(root, "node_modules"), "junction");
afterAll(() => rmSync(root, { recursive: true }));

const apps: Readonly<Record<string, CorpusApp>> = { ...requests, ...inputs, ...services, ...interruptions, ...falseAlarms };
const isFinding = (result: RouteResult): boolean => severities.some((severity) => severity === result);

const versions = Object.entries(apps).flatMap(([name, app]) => {
  const passing = Object.fromEntries(Object.keys(app.routes).map((route) => [route, "passes" as const]));
  const fixed = { title: `${name} right`, app, isFixed: true, routes: passing };
  const hasBugs = Object.values(app.routes).some((result) => result !== "passes");
  return hasBugs ? [{ title: `${name} wrong`, app, isFixed: false, routes: app.routes }, fixed] : [fixed];
});

for (const { title, app, isFixed, routes } of versions)
  it(title, async () => {
    const expected = { ...routes, ...knownErrors[title] };
    const outcome = await outcomeOf(app.build(isFixed), mkdtempSync(join(root, "app-")), Object.keys(routes), app.seeds ?? 1);
    expect(outcome.routes, outcome.details).toEqual(expected);
    const verdict = Object.values(expected).some(isFinding) ? "invalid" : "valid";
    expect(new Set(outcome.verdicts), outcome.details).toEqual(new Set([verdict]));
  });
