/** Compares the digest of a replayed run with the one in its report, and decides what a difference means. */

import type { RecordedDigest } from "../../project/load.ts";
import { isUnedited } from "../../report/edited-folders.ts";
import { edition, isFromOtherEdition } from "../../scenario/stored/edition.ts";
import { platformHint } from "../platform.ts";
import type { SearchedReplay } from "./replayed-run.ts";

/** With `note`, which may be absent, the verdict of the run stands. With `error`, that verdict says nothing about the recorded run. */
type DigestComparison = { readonly note?: string } | { readonly error: string };

/** The moment at which the memory runs out depends on the machine, and a nondeterministic run has no fixed digest. */
const checksWithoutFixedDigest = ["out-of-memory", "determinism"];

/** `file`: the scenario that was replayed. `passes`: whether the run is valid and within its limits. */
export function compareDigests(
  file: string,
  replayed: SearchedReplay,
  recorded: RecordedDigest,
  passes: boolean,
): DigestComparison {
  const { scenario, bare, changed } = replayed;
  if (checksWithoutFixedDigest.includes(bare.violation?.check ?? "")) return {};
  if (bare.digest === recorded.digest) return { note: `the digest matches ${recorded.where}` };
  const difference = `the digest of this run is ${bare.digest}, but ${recorded.where} has ${recorded.digest}`;
  // Another edition or other inputs explain the difference, and a note has already named them.
  if (isFromOtherEdition(scenario) || (changed !== undefined && bare.violation !== undefined)) return {};
  if (changed !== undefined)
    return { error: `${difference}, and its inputs have changed, so this replay cannot tell whether the bug remains` };

  const hasUnknownInputs = bare.inputs !== undefined && scenario.inputs === undefined;
  const otherPlatform = platformHint(recorded.failure ?? recorded.report);
  if (passes && scenario.edition === edition && !hasUnknownInputs && otherPlatform === "" && isUnedited(file))
    return { note: "note: your code has changed, and this plan now passes; to test other timing too, run its scenario" };

  const advice = bare.violation === undefined ? "if you have fixed the bug, confirm that with `seedquake run`; " : "";
  const executables = hasUnknownInputs ? "an executable or a file that it reads, " : "";
  return {
    error: `${difference}: ${advice}your code, ${executables}the scenario, seedquake or the Node.js version has changed (apps run on Node's built-in modules; this is ${process.version}); a counterexample.yaml keeps its plan despite such changes${otherPlatform}`,
  };
}
