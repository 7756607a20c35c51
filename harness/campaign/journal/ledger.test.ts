/** The ledger hands out seeds that have not yet been run on the current version of the scenarios. */

import { describe, expect, it } from "vitest";
import { edition } from "../../scenario/stored/edition.ts";
import { nextSeed, readLedger } from "./ledger.ts";

const line = (campaign: string, from: number, to: number, version = "1.0.0"): string =>
  `${JSON.stringify({ campaign, version, edition, from, to })}\n`;

describe("the ledger", () => {
  const lines = readLedger(
    `${line("a 1", 1, 101)}${line("b 2", 1, 501)}${line("a 1", 101, 301)}${line("a 1", 1, 9_000, "0.9.0")}{"campai`,
  );

  it("gives the first seed after all that were run", () => {
    expect(nextSeed(lines, new Set(["a 1"]), "1.0.0")).toBe(301);
    expect(nextSeed(lines, new Set(["a 1", "b 2"]), "1.0.0")).toBe(501);
  });

  it("continues after an upgrade", () => {
    expect(nextSeed(lines, new Set(["a 1"]), "0.10.0")).toBe(9_000);
  });

  it("starts over for a changed scenario or another major version", () => {
    expect(nextSeed(lines, new Set(["a 7"]), "1.0.0")).toBe(1);
    expect(nextSeed(lines, new Set(["a 1"]), "2.0.0")).toBe(1);
  });

  it("ignores a line that a kill has truncated", () => {
    expect(lines).toHaveLength(4);
  });
});
