/** Decides whether a server that has not recovered ends its run with a violation of `starts`. */

import { classOf } from "../../../observations/allow.ts";
import type { Scenario } from "../../../worlds/scenario.ts";
import type { Setup } from "../../../worlds/world.ts";
import { recordObservation } from "../../machine/observed.ts";
import { starts } from "../../machine/restart-invariant.ts";

type Judging = Pick<Setup, "invariants"> & { readonly scenario: Pick<Scenario, "allow"> };

/** False if the scenario allows it, which is then recorded, and in a run that only serves for comparison and has no invariants. */
export function mayBlame({ invariants, scenario }: Judging, role: string): boolean {
  const observation = { code: "server-not-recovered", text: `a server of ${role} did not recover`, place: role } as const;
  if (classOf(observation, scenario.allow) !== "allowed") return invariants.some(({ name }) => name === starts.name);
  recordObservation(observation.code, observation.text, { place: role });
  return false;
}
