/** The simulated workers do only what Chromium did in the probes, or what a probe permits. This needs no Chromium. */

import { beforeAll, expect, it } from "vitest";
import { allowedOutcomes, readRecording } from "./index.ts";
import { simulate } from "./simulated.ts";
import { workerProbes } from "./workers.ts";

const recording = readRecording();
let outcomes: string[][];
beforeAll(async () => {
  outcomes = await simulate(workerProbes, process.env["SEEDQUAKE_ALL"] ? 10 : 1);
}, 600_000);

for (const [i, probe] of workerProbes.entries()) {
  it(probe.name, () => {
    for (const outcome of outcomes[i]!) expect(outcome).toBeOneOf(allowedOutcomes(probe, recording));
  });
}
