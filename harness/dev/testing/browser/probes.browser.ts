/** Checks that Chromium still does what probes/chromium.jsonl says. SEEDQUAKE_UPDATE=1 records it again. */

import { writeFileSync } from "node:fs";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { ChromiumProfile } from "./probes/chromium.ts";
import { allowedOutcomes, formatRecording, probes, readRecording, recordingFile } from "./probes/index.ts";
import { executable, missing } from "./tabs.ts";

describe.skipIf(missing !== undefined)("probes in Chromium", () => {
  const recording = readRecording();
  let profile: ChromiumProfile;
  beforeAll(() => {
    profile = new ChromiumProfile(probes);
    return profile.start(executable);
  });
  afterAll(() => profile.stop());

  const triesOf = ({ isRace }: (typeof probes)[number]): number => (isRace ? 15 : 3);

  async function record(probe: (typeof probes)[number]): Promise<void> {
    const counts = new Map<string, number>();
    for (let i = 0; i < triesOf(probe); i++) {
      const outcome = await profile.run(probe);
      counts.set(outcome, (counts.get(outcome) ?? 0) + 1);
    }
    recording[probe.name] = [...counts].sort().map(([outcome, times]) => ({ times, outcome: JSON.parse(outcome) as unknown }));
    writeFileSync(recordingFile, formatRecording(recording));
  }

  for (const probe of probes) {
    // Chromium decides some outcomes by a race, and the recording need not have those of an overloaded machine.
    it(probe.name, { retry: triesOf(probe) - 1 }, async () => {
      if (process.env["SEEDQUAKE_UPDATE"]) await record(probe);
      else expect(allowedOutcomes(probe, recording)).toContain(await profile.run(probe));
    });
  }
});
