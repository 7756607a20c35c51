import { expect, it } from "vitest";
import { describeCaveats, lacksSeeds } from "./overview.ts";

const good = { result: "good", seed: 1 } as const;
const lossy = { ...good, result: "bad", hasLoss: true } as const;
const untested = { result: "untested" } as const;

it("names the losses and the untested rows, and does not call a missed write lost", () => {
  expect(describeCaveats([good])).toBe("");
  expect(describeCaveats([good, lossy, untested])).toBe(
    "Acknowledged writes were lost in 1 disruption. Not tested: 1 of 3 disruptions.",
  );
  expect(describeCaveats([{ ...lossy, isOnlyMissed: true }])).toBe("Some reads lacked acknowledged writes in 1 disruption.");
});

it("suggests more runs only for seeds that were not run", () => {
  expect(lacksSeeds([good, untested])).toBe(true);
  expect(lacksSeeds([good, { ...untested, seed: 1 }])).toBe(false);
});
