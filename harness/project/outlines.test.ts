import { expect, it } from "vitest";
import { outlineScenarios } from "../scenario/outline.ts";
import { groupByBuild } from "./outlines.ts";

function groupsOf(texts: Readonly<Record<string, string>>): string[][] {
  const outlines = Object.entries(texts).map(([file, text]) => [file, outlineScenarios(text, file) ?? []] as const);
  return groupByBuild(new Map(outlines));
}

it("puts protocols and broken files first, and files that share a build together", () => {
  const groups = groupsOf({
    a: "app: ./x.ts",
    b: "compose: ./compose.yaml",
    c: "app: ./y.ts",
    d: "matrix: { app: { x: ./x.ts, y: ./y.ts } }",
    e: "protocol: ./mine.ts",
    f: "app: [",
    g: "program: ./node",
  });
  expect(groups).toEqual([["e", "f"], ["a", "c", "d"], ["b"], ["g"]]);
});

it("builds the app of a regression at the start, and only once", () => {
  const groups = groupsOf({ a: "app: ./x.ts", b: "app: ./y.ts", "regressions/c": "app: ./y.ts" });
  expect(groups).toEqual([["b", "regressions/c"], ["a"]]);
});
