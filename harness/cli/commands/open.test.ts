import { mkdirSync, mkdtempSync, rmSync, utimesSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterEach, beforeEach, describe, expect, it } from "vitest";
import { findNewestPage } from "./open.ts";

let folder: string;
beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), "seedquake-open-"));
});
afterEach(() => rmSync(folder, { recursive: true }));

/** Writes a page that is so many seconds old. */
function page(path: string, age: number): string {
  const whole = join(folder, path);
  mkdirSync(join(whole, ".."), { recursive: true });
  writeFileSync(whole, "");
  const at = 1_700_000_000 - age;
  utimesSync(whole, at, at);
  return whole;
}

describe("what `seedquake open` shows", () => {
  it("is the page that was written last: a suite's, or that of a run that was replayed since", () => {
    page("raft-1/report.html", 20);
    const suite = page("index.html", 19.5);
    expect(findNewestPage(folder)).toBe(suite);
    const replay = page("raft-1.replay/report.html", 3);
    expect(findNewestPage(folder)).toBe(replay);
    expect(findNewestPage(join(folder, "raft-1"))).toBe(join(folder, "raft-1", "report.html"));
  });

  it("is the suite's page when one run wrote several", () => {
    const suite = page("index.html", 10);
    page("raft-1/report.html", 10.1);
    expect(findNewestPage(folder)).toBe(suite);
  });

  it("says what it expected where there is none", () => {
    writeFileSync(join(folder, "file"), "");
    for (const place of [join(folder, "nowhere"), join(folder, "file"), folder])
      expect(() => findNewestPage(place)).toThrow(
        expect.objectContaining({ code: "no-report", message: expect.stringContaining(`${place}: `) }),
      );
  });
});
