import { expect, it } from "vitest";
import { describeChanges } from "../../../sim/servers/inputs.ts";
import { condensed } from "./inputs.ts";

const filesIn = (folder: string, count: number, hash = "0") =>
  Object.fromEntries(Array.from({ length: count }, (_, i) => [`${folder}/${i}`, hash]));

it("names a few changed files, those of the project first, and counts the others", () => {
  const then = {
    processor: "a",
    files: { "/etc/cache": "0", ...filesIn("/usr", 3), "/app/x": "0", "/usr/same": "0", "/usr/v1": "0" },
  };
  const now = {
    processor: "b",
    files: { "/etc/cache": "1", ...filesIn("/usr", 3, "1"), "/app/x": "1", "/usr/same": "0", "/usr/v2": "0" },
  };
  expect(describeChanges(then, then)).toBeUndefined();
  expect(describeChanges(then, now)).toBe(
    "/app/x, /usr/0, /usr/1 and 2 more files; /usr/v2 (not read then); /usr/v1 (not read now); the processor (then a, now b)",
  );
});

it("records a folder in place of too many files, and still notices a change in it", () => {
  const files = { "/app/server": "0", ...filesIn("/app/lib", 200), ...filesIn("/usr/lib", 3) };
  expect(condensed(files)).toEqual(files);
  const short = condensed(files, 100);
  expect(Object.keys(short).sort()).toEqual(["/app/lib/", "/app/server", "/usr/lib/0", "/usr/lib/1", "/usr/lib/2"]);
  expect(condensed({ ...files, "/app/lib/7": "1" }, 100)["/app/lib/"]).not.toBe(short["/app/lib/"]);
});
