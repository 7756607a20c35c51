import { expect, it } from "vitest";
import { unsupportedSystem } from "./limits.ts";

it.each([
  ["win32", "x64", /Windows with x64; .* WSL 2$/],
  ["darwin", "x64", /macOS with x64; .* container or virtual machine$/],
  ["darwin", "arm64", /only on Linux with x86-64, .* macOS with arm64; .* in CI$/],
  ["win32", "arm64", /in CI$/],
  ["linux", "arm64", /in CI$/],
] as const)("gives advice that works on %s with %s", (platform, arch, advice) => {
  expect(unsupportedSystem({ platform, arch })).toMatch(advice);
});

it("accepts Linux with x86-64", () => {
  expect(unsupportedSystem({ platform: "linux", arch: "x64" })).toBeUndefined();
});
