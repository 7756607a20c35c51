import { existsSync } from "node:fs";
import { join } from "node:path";
import { expect, it } from "vitest";
import { stops, whyNotHosted } from "./tour.ts";

it("shows files that exist, so that the tour works in every checkout", () => {
  const files = stops.flatMap(({ args }) => args.filter((word) => word.startsWith("scenarios/")));
  expect(stops.filter(({ args }) => !files.includes(args[1]!))).toEqual([]);
  for (const file of files) expect(existsSync(join(import.meta.dirname, "..", "..", "..", file)), file).toBe(true);
});

it("leaves out a server that is not installed", () => {
  expect(whyNotHosted("no-such-server")).toMatch(
    /^This part is skipped, because (?:no-such-server is not installed|it needs Linux)/,
  );
});
