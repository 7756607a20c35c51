/** Runs the campaign of a small app, as `seedquake run` does. */

import { mkdtempSync, rmSync, symlinkSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll } from "vitest";
import type { Campaign } from "../../../campaign/campaign.ts";
import { runScenarios } from "../../../index.ts";
import { type SmallApp, writeApp } from "./apps.ts";

/** The returned function takes the number of seeds to run if the search finds nothing. */
export function campaignRunner(): (app: SmallApp, runs?: number) => Promise<Campaign> {
  const root = mkdtempSync(join(tmpdir(), "api-"));
  symlinkSync(join(import.meta.dirname, "../../../../node_modules"), join(root, "node_modules"), "junction");
  afterAll(() => rmSync(root, { recursive: true }));
  return async (app, runs = 1) => (await runScenarios(writeApp(mkdtempSync(join(root, "app-")), app), { runs }))[0]!;
}
