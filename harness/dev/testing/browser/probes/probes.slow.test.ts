/** The simulated browser allows only what Chromium did in the probes, or what a probe permits. This needs no Chromium. */
// @module-tag gate

import { beforeAll, describe, expect, it } from "vitest";
import { allowedOutcomes, groups, readRecording } from "./index.ts";
import { simulate } from "./simulated.ts";

const recording = readRecording();

for (const [group, probes] of Object.entries(groups)) {
  describe(`probes of ${group}`, () => {
    let outcomes: string[][];
    beforeAll(async () => {
      outcomes = await simulate(probes, process.env["SEEDQUAKE_ALL"] ? 10 : 1);
    });
    for (const [i, probe] of probes.entries()) {
      it(probe.name, () => {
        for (const outcome of outcomes[i]!) expect(outcome).toBeOneOf(allowedOutcomes(probe, recording));
      });
    }
  });
}
