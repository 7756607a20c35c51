import * as fc from "fast-check";
import { expect, it } from "vitest";
import { type Abilities, describeGroup, shortfallsOf } from "./health.ts";

const names = ["port", "writes"];
const servers = (minLength: number) =>
  fc.array(
    fc.subarray(names).map((own) => new Set(own)),
    { minLength, maxLength: 4 },
  );

/** Tries every assignment of the servers to the places. Undefined stands for an absent server, which can take any place. */
function canFill(places: readonly Abilities[], free: readonly (Abilities | undefined)[], name: string): boolean {
  const [place, ...others] = places;
  if (place === undefined) return true;
  return free.some(
    (server, i) => (!place.has(name) || server?.has(name) !== false) && canFill(others, free.toSpliced(i, 1), name),
  );
}

it("finds the abilities for which the servers cannot take the places of the healthy ones", () => {
  const property = fc.property(servers(1), servers(0), (healthy, now) => {
    const padded = Array.from({ length: Math.max(healthy.length, now.length) }, (_, i) => now[i]);
    const isShort = (name: string): boolean =>
      healthy.every((one) => one.has(name)) ? now.some((one) => !one.has(name)) : !canFill(healthy, padded, name);
    expect(shortfallsOf(describeGroup(healthy), now).sort()).toEqual(names.filter(isShort));
  });
  fc.assert(property, { numRuns: 1_000, seed: 1 });
});
