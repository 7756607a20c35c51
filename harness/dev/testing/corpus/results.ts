/** Searches one version of a corpus app in the simulation, and reduces the outcome to a result for each route. */

import { prepareFile } from "../../../hosts/nodejs/testing/project.ts";
import { withExample } from "../../../observations/observation.ts";
import { rerunsOf } from "../../../run/reruns.ts";
import { record, runOnce } from "../../../run/simulate.ts";
import { inMacrotask } from "../../../sim/tasks/drain.ts";
import { severityOf } from "../../../web/races/checks/severity.ts";
import { callOf } from "../../../web/races/runner/sequence.ts";
import type { RaceFinding } from "../../../web/races/search/findings.ts";
import { type SearchResult, searchOf } from "../../../web/races/search/search.ts";
import { type SmallApp, writeApp } from "../../../web/races/testing/apps.ts";
import type { RouteResult } from "./corpus-app.ts";

export interface Outcome {
  /** Every write operation, and every read or job that takes part in a finding. */
  readonly routes: Readonly<Record<string, RouteResult>>;
  /** The verdict of each seed. After a search with findings, there is one seed for each finding. */
  readonly verdicts: readonly string[];
  /** The findings, violations and notes, for the message of a failed test. */
  readonly details: string;
}

/** Jobs are named by file and line. The line is dropped, so that an app can be edited. */
const withoutLine = (name: string): string => name.replace(/:\d+$/, "");

/** The operation that is blamed, and those that overlap it. */
function routesOf({ f, plan }: RaceFinding): string[] {
  const overlapping = plan.map(callOf).filter(({ group }) => group !== undefined);
  return [f, ...overlapping.map((call) => call.f)].map(withoutLine);
}

function resultOf(route: string, { findings, tableRoles, coverage, notes, observations }: SearchResult): RouteResult {
  const finding = findings.find((one) => routesOf(one).includes(route));
  if (finding !== undefined) return severityOf(finding.impact, tableRoles);
  // An observation may name the route by its pattern or by the URL of a request.
  const parts = route.split(/\{\w+\}/).map(RegExp.escape);
  const pattern = new RegExp(`${parts.join("[^/ ]+")}(?![\\w/-])`);
  if (observations.some((one) => pattern.test(withExample(one)))) return "warning";
  // The start of a role is in no pair, so only a note can say that it was left out.
  if (route.startsWith("start ")) return notes.some((note) => /^not tested:.*\bstart/.test(note)) ? "not tested" : "passes";
  const pairs = coverage.pairs.filter(({ first, second }) => [first, second].map(withoutLine).includes(route));
  if (pairs.some(({ status }) => status === "unknown")) return "unknown";
  return pairs.some(({ status }) => status === "held" || status === "failed") ? "passes" : "not tested";
}

/** `folder` must be empty. `listed`: the routes that get a result even if the search does not mention them. */
export async function outcomeOf(app: SmallApp, folder: string, listed: readonly string[], seeds: number): Promise<Outcome> {
  const prepared = await prepareFile(writeApp(folder, app));
  const search = await inMacrotask(() => searchOf(rerunsOf(prepared, record)));
  const details = [...search.findings.map(({ sentence }) => sentence), ...search.notes, ...search.observations.map(withExample)];
  const verdicts: string[] = [];
  for (let seed = 1; seed <= (search.findings.length || seeds); seed++) {
    const { verdict, violation, unknown } = await inMacrotask(() => runOnce(prepared, seed));
    verdicts.push(verdict);
    details.push(`seed ${seed}: ${violation?.sentence ?? unknown ?? verdict}`);
  }
  const writes = search.coverage.operations.filter(({ status }) => status !== "skipped").map(({ name }) => name);
  const names = new Set([...listed, ...writes, ...search.findings.flatMap(routesOf)]);
  const routes = Object.fromEntries([...names].map((route) => [route, resultOf(route, search)]));
  return { routes, verdicts, details: details.join("\n") };
}
