/** The evaluator on queries of our own, which need no files from outside the repository. */

import { expect, it } from "vitest";
import { queries, series } from "./testing/queries.ts";
import { runEngineTests } from "./testing/test-files.ts";

const lines = (values: Readonly<Record<string, unknown>>): string =>
  Object.entries(values)
    .map(([labels, value]) => `${labels} ${value}\n`)
    .join("");

it.each(Object.entries(queries))("evaluates %s", (query, expected) => {
  const outcomes = runEngineTests(`load 1m\n${lines(series)}\neval instant at 10m ${query}\n${lines(expected)}`);
  expect(outcomes.map(({ result, detail }) => detail ?? result)).toEqual(["agrees"]);
});
