// @module-tag gate
import { execFileSync } from "node:child_process";
import { copyFileSync, mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, it } from "vitest";
import { standInFile } from "../files/sdk-library.ts";
import { stopFaultsFile } from "../files/stop-faults.ts";
import { stubFile } from "../process.ts";
import { compileProgram, compileStandIn, compileStub, stubCompiler } from "./compile.ts";

it.for([
  ["stub", stubFile, compileStub],
  ["stand-in library", standInFile, compileStandIn],
  ["program that stops faults", stopFaultsFile, compileProgram],
] as const)("the %s in the repository is what its source compiles to", ([, file, compile], { skip }) => {
  if (!stubCompiler.test(execFileSync("gcc", ["--version"], { encoding: "utf8" })))
    skip("the stub is built with conda-forge's GCC 16.2");
  const folder = mkdtempSync(join(tmpdir(), "seedquake-stub-"));
  try {
    const built = join(folder, "stub");
    compile(`${file}.c`, built);
    if (process.env["SEEDQUAKE_UPDATE"]) copyFileSync(built, file);
    expect(readFileSync(built).equals(readFileSync(file))).toBe(true);
  } finally {
    rmSync(folder, { recursive: true });
  }
});
