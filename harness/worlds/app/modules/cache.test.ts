/** The cache of translations saves work, and never changes a result. */

import { existsSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, afterEach, describe, expect, it, vi } from "vitest";
import { cached, cacheFolder } from "./cache.ts";
import { translate } from "./translate.ts";

const scratch = mkdtempSync(join(tmpdir(), "cache-"));
afterAll(() => rmSync(scratch, { recursive: true }));
afterEach(() => vi.unstubAllEnvs());

describe("the cache of translations", () => {
  it("does the work once for the same inputs, and again for others", () => {
    const make = vi.fn(() => ({ code: "ü" }));
    const folder = join(scratch, "once");
    for (const inputs of ["a", "a", "b"]) expect(cached(folder, inputs, make)).toEqual({ code: "ü" });
    expect(make).toHaveBeenCalledTimes(2);
  });

  it("makes an entry again that is empty, cut off or altered", () => {
    const folder = join(scratch, "damaged");
    cached(folder, "a", () => "right");
    const file = join(folder, readdirSync(folder)[0]!);
    const whole = readFileSync(file, "utf8");
    for (const damaged of ["", whole.slice(0, -2), whole.replace("right", "wrong")]) {
      writeFileSync(file, damaged);
      expect(cached(folder, "a", () => "right")).toBe("right");
      expect(readFileSync(file, "utf8")).toBe(whole);
    }
  });

  it("stays in node_modules when SEEDQUAKE_CACHE is empty, and writes nothing into the working directory", () => {
    vi.stubEnv("SEEDQUAKE_CACHE", "");
    expect(cacheFolder("/p/node_modules")).toBe(join("/p/node_modules/.cache/seedquake"));
    translate("/p/a.ts", "export const a: number = 1;", {});
    expect(existsSync("translations")).toBe(false);
  });

  it("works where its folder cannot be made", () => {
    writeFileSync(join(scratch, "file"), "");
    expect(cached(join(scratch, "file", "folder"), "a", () => 1)).toBe(1);
  });

  it("tells apart texts, options and kinds of module, and keeps errors and top-level await", () => {
    const fields = "export class A { b?: number }";
    const all = () => [
      translate("/p/a.ts", fields, {}),
      translate("/p/a.ts", `${fields};1`, {}),
      translate("/p/a.ts", fields, { compilerOptions: { useDefineForClassFields: false } }),
      translate("/p/a.ts", fields, { type: "module" }),
      translate("/q/a.ts", fields, {}),
      translate("/p/a.mjs", "export const a = await 1;", {}),
      translate("/p/a.mjs", "export default (;", {}),
    ];
    vi.stubEnv("SEEDQUAKE_CACHE", join(scratch, "file"));
    writeFileSync(join(scratch, "file"), "");
    const uncached = all();
    expect(new Set(uncached.map((one) => JSON.stringify(one))).size).toBe(uncached.length);
    vi.stubEnv("SEEDQUAKE_CACHE", scratch);
    expect([all(), all()]).toEqual([uncached, uncached]);
    expect(readdirSync(join(scratch, "translations")).length).toBeGreaterThan(5);
  });
});
