/** Words observations as the notes of a result, each with the label of its class. */

import { countOf } from "../text/count.ts";
import { listed, notTested, warning } from "../text/notes.ts";
import { type Allowance, allowLine } from "./allow.ts";
import { type CountedObservation, foldObservations, type Observation, withExample } from "./observation.ts";
import { type ObservationClass, preventsPass, results } from "./results.ts";

/** An observation with the row of the table that applies to it. Only a campaign's observation has `runs` and `seed`. */
export interface Classified extends Observation, Partial<Pick<CountedObservation, "runs" | "seed">> {
  readonly class: ObservationClass;
  /** Set if a rule of the campaign words it, so that it needs no note. */
  readonly isInReason?: true;
}

/** So many observations of each class become notes. summary.json has the others. */
const maxNotes = 10;

function labelled({ class: observed, code, isListed }: Classified, text: string): string {
  if (observed === "allowed") return listed("allowed", text);
  if (observed === "excused") return listed(code === "unplanned-exit" ? "unplanned exit" : "excused", text);
  if (observed === "gap") return isListed ? listed("not found", text) : notTested(text);
  return observed === "advice" ? text : warning(text);
}

function describe(observation: Classified): string {
  const { text, times, runs, seed, example } = observation;
  if (runs === undefined || seed === undefined) return withExample(observation);
  const count = `${times === runs ? "" : `${times} times `}in ${countOf(runs, "run")}`;
  return `${text} (${count}, first at seed ${seed}${example === undefined ? "" : `: ${example}`})`;
}

function notesOfClass(all: readonly Classified[]): string[] {
  const folded = foldObservations(all);
  // The first of a group has occurred in the most runs, and stands for the others.
  const notes = folded.slice(0, maxNotes).map(({ text, all: [first, second] }) => {
    const times = second === undefined ? first!.times : first!.runs;
    return labelled(first!, describe({ ...first!, text, ...(times !== undefined && { times }) }));
  });
  const omitted = folded.length - notes.length;
  return omitted === 0 ? notes : [...notes, labelled(all[0]!, `${omitted} more; see \`remarks\` in summary.json`)];
}

/** A pass has no hints. Any other result ends with the line that would accept what has prevented its pass. */
export function observationNotes(
  observations: readonly Classified[],
  allow: readonly Allowance[] | undefined,
  isPass: boolean,
): string[] {
  const isShown = (one: Classified): boolean =>
    one.hasDecided !== true && one.isInReason !== true && (!isPass || one.class !== "hint");
  const notes = Object.keys(results).flatMap((name) =>
    notesOfClass(observations.filter((one) => one.class === name && isShown(one))),
  );
  const obstacles = isPass ? [] : observations.filter((one) => preventsPass(one.class)).slice(0, maxNotes);
  return obstacles.length === 0 ? notes : [...notes, listed("to accept", `add to the scenario: ${allowLine(obstacles, allow)}`)];
}
