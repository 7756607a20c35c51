/** Gives each seed a profile. The schedule is fixed before the first run, so it depends on no result, worker or shard. */

import { rotationOf, turnOf } from "../rotation.ts";

export interface Share {
  /** Its number of runs, relative to the other profiles. */
  readonly rate: number;
  /** After so many runs it gives up most of that rate. May be infinite. */
  readonly enoughRuns: number;
}

/** About how many seeds one rotation has. */
const rotationLength = 100;
/** A step that was tried may still fail in another state, so a profile never stops altogether. */
const keptShare = 0.25;

/** The seeds during which the same profiles have had enough runs. */
interface Phase<Name> {
  readonly firstSeed: number;
  readonly rotation: readonly Name[];
  /** The runs of each profile in earlier phases. */
  readonly before: ReadonlyMap<Name, number>;
}

function rotationAfter<Name>(shares: ReadonlyMap<Name, Share>, before: ReadonlyMap<Name, number>): Name[] {
  const rates = [...shares].map(([name, { rate, enoughRuns }]) => ({
    name,
    rate: before.get(name)! < enoughRuns ? rate : keptShare * rate,
  }));
  const total = rates.reduce((sum, { rate }) => sum + rate, 0);
  return rotationOf(new Map(rates.map(({ name, rate }) => [name, Math.max(1, Math.round((rotationLength * rate) / total))])));
}

/** Begins after the seed with which another profile has had enough runs. Undefined if none will. */
function nextPhase<Name>(
  shares: ReadonlyMap<Name, Share>,
  { firstSeed, rotation, before }: Phase<Name>,
): Phase<Name> | undefined {
  if (![...shares].some(([name, { enoughRuns }]) => before.get(name)! < enoughRuns && Number.isFinite(enoughRuns)))
    return undefined;
  const runs = new Map(before);
  for (let index = 0; ; index++) {
    const name = rotation[index % rotation.length]!;
    runs.set(name, runs.get(name)! + 1);
    if (runs.get(name) === Math.ceil(shares.get(name)!.enoughRuns))
      return { firstSeed: firstSeed + index + 1, rotation: rotationAfter(shares, runs), before: runs };
  }
}

/** Returns the profile of a seed, and how many seeds from 1 on have had it before. `begin` reorders the first rotation. */
export function scheduleOf<Name>(
  shares: ReadonlyMap<Name, Share>,
  begin: (rotation: readonly Name[]) => readonly Name[],
): (seed: number) => { readonly name: Name; readonly turn: number } {
  const none = new Map([...shares.keys()].map((name) => [name, 0]));
  const phases: Phase<Name>[] = [{ firstSeed: 1, rotation: begin(rotationAfter(shares, none)), before: none }];
  for (let next = nextPhase(shares, phases[0]!); next !== undefined; next = nextPhase(shares, next)) phases.push(next);
  return (seed) => {
    const { firstSeed, rotation, before } = phases.findLast((phase) => phase.firstSeed <= seed) ?? phases[0]!;
    const { name, turn } = turnOf(rotation, seed - firstSeed + 1);
    return { name, turn: before.get(name)! + turn };
  };
}
