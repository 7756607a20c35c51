import { expect, it } from "vitest";
import type { Campaign } from "../../campaign/campaign.ts";
import { simulationLines } from "./console-simulations.ts";

it("prints the cost of each reason, and says why the command has taken more", () => {
  const simulations = { seed: { count: 3, virtualUs: 170_700_000, events: 9, cpuMs: 3_600 } };
  const campaign = { scenario: { name: "db" }, timing: { simulations } } as Campaign;
  const text = simulationLines(campaign, (_style, words) => words).join("\n");
  expect(text).toMatch(/seed +3 +170\.7 s +3\.6 s .*\n +CPU times exclude start-up/);
});
