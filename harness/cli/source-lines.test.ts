import { basename, relative } from "node:path";
import { expect, it } from "vitest";
import { sourceLines } from "./source-lines.ts";

it("finds a module of the working directory, whose site begins with the name of that", () => {
  const site = `${basename(process.cwd())}/vitest.config.ts:1`;
  expect(sourceLines(site, ["./vitest.config.ts"])).toMatchObject({ first: 1 });
  expect(sourceLines("cli/source-lines.ts:1", [relative(".", import.meta.filename)])).toMatchObject({ first: 1 });
});
