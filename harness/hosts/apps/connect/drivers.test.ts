import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, it, onTestFinished } from "vitest";
import { clientOf } from "../../clients/index.ts";
import { findDrivers } from "./drivers.ts";

it.each([
  ["5.9.2", "the MongoDB client needs mongodb 6.3.0 or later, and found 5.9.2; run: npm install --save-dev mongodb@latest"],
  ["6.3.0", undefined],
  ["6.10.0-beta.1", undefined],
])("checks the version %s of a driver", (version, problem) => {
  const folder = mkdtempSync(join(tmpdir(), "seedquake-drivers-"));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  const driver = join(folder, "node_modules/mongodb");
  mkdirSync(join(driver, "lib"), { recursive: true });
  writeFileSync(join(driver, "package.json"), JSON.stringify({ name: "mongodb", version, main: "lib/index.js" }));
  writeFileSync(join(driver, "lib/package.json"), '{ "type": "commonjs" }');
  writeFileSync(join(driver, "lib/index.js"), "");
  expect(findDrivers(clientOf("mongodb")!, [folder]).problem).toBe(problem);
});
