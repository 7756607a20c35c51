/** Removes the pages and screenshots of the last run. Vitest calls it before the first file of the project `browser`. */

import { mkdirSync, rmSync } from "node:fs";
import { shots } from "./examples.ts";

export function setup(): void {
  rmSync(shots, { recursive: true, force: true });
  mkdirSync(shots, { recursive: true });
}
