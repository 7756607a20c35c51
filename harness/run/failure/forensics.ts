/**
 * Diagnoses a nondeterministic seed: the first event that differs between two of its runs, its causes, and the outside state that
 * was used.
 */

import { packagesWithRandomBytes } from "../../sim/index.ts";
import type { NodeState, TraceRecord } from "../../sim/model/trace.ts";
import { formatUs } from "../../text/units.ts";
import { forReason } from "../../worlds/reasons.ts";
import type { Prepared } from "../prepared.ts";
import type { Run } from "../run.ts";
import { runOnce, runTraced } from "../simulate.ts";
import { difference } from "./diff.ts";
import { recordOutsideReads } from "./outside-reads.ts";

/**
 * Runs the seed twice with its trace, and describes the first difference. If there is none, it runs the seed again after some neighbouring
 * seeds, because what one run leaves behind may only matter to another seed. Undefined when no difference is found.
 */
export function describeDivergence(prepared: Prepared, seed: number): string | undefined {
  const { result, touched } = recordOutsideReads(() => {
    const [one, other] = [runTraced(prepared, seed), runTraced(prepared, seed)];
    if (one.digest !== other.digest) return { one, other };
    for (const neighbour of [seed - 1, seed + 1, seed + 2]) {
      if (neighbour < 0) continue;
      runTraced(prepared, neighbour);
      const third = runTraced(prepared, seed);
      if (third.digest !== other.digest) return { one: other, other: third, after: neighbour };
    }
    return undefined;
  });
  if (result === undefined) return undefined;
  const { one, other, after } = result;
  const found = difference(one.trace, other.trace);
  if (found === undefined) return undefined;
  const { same, left, right } = found;
  const [cause] = left === undefined ? found.causes.right : found.causes.left;
  return [
    ...(after === undefined ? [] : [`It differs when seed ${after} has run before it.`]),
    `The first difference is event ${same + 1}: ${left === undefined ? "nothing" : formatRecord(left)}, the second time ${right === undefined ? "nothing" : formatRecord(right)}.`,
    ...(cause === undefined ? [] : [`It was caused by ${formatRecord(cause)}.`]),
    ...stateBefore(one.states, other.states, left?.n ?? right!.n),
    // The start of a Go process is seedquake's own use of the outside.
    touched.length === 0 || hasGo(prepared)
      ? `No read of anything outside the run was detected, so look for ${suspectsIn(prepared)}.`
      : `The code reads something outside the run: ${touched.slice(0, 5).join(", ")}${touched.length > 5 ? ` and ${touched.length - 5} more` : ""}.`,
  ].join(" ");
}

const hasGo = ({ world }: Prepared): boolean => world.policy.hasGoroutines;

/** A Go process is new in each run, and the simulator cannot intercept these instructions. */
function suspectsIn(prepared: Prepared): string {
  const inGo = " in JavaScript, or for Go assembly that uses RDRAND, RDSEED or CPUID";
  const packages = suspectedPackages(prepared);
  return `a variable at module level${hasGo(prepared) ? inGo : ""}${packages.length > 0 ? `, also in ${packages.join(" and ")}` : ""}`;
}

/** The first field of a node that had another value before anything could be seen of it. */
function stateBefore(one: readonly NodeState[], other: readonly NodeState[], n: number): string[] {
  for (const [i, state] of one.entries()) {
    if (state.n > n) return [];
    const twin = other[i];
    if (twin === undefined || twin.node !== state.node) return [];
    const field = Object.keys(state.changed).find((key) => text(state.changed[key]) !== text(twin.changed[key]));
    if (field === undefined) continue;
    const values = [state, twin].map(({ changed }) => text(changed[field]).slice(0, 80));
    return [`The first field that differs is ${state.node}'s "${field}": ${values.join(", the second time ")}.`];
  }
  return [];
}

function text(value: unknown): string {
  return JSON.stringify(value, (_key, inner: unknown) => (typeof inner === "bigint" ? `${inner}n` : inner)) ?? "nothing";
}

function formatRecord({ n: _n, atUs, node, cause: _cause, kind, ...rest }: TraceRecord): string {
  const details = Object.values(rest)
    .map((value) => (typeof value === "string" ? value : text(value)))
    .join(" ");
  return `${kind}${node === "" ? "" : ` at ${node}`} (${formatUs(atUs)}${details === "" ? "" : `: ${details.slice(0, 160)}`})`;
}

/** Runs a seed again to compare its digest. It reuses nothing, so all programs really execute. */
export function runAgain(prepared: Prepared, seed: number): Run {
  return forReason("determinism", () => runOnce(prepared, seed));
}

/** The run, or the news that it cannot be repeated. */
export function checkRepetition(prepared: Prepared, first: Run, second: Run): Run {
  if (first.digest === second.digest) return first;
  // A watchdog in real time may have ended only one of the two.
  const unhosted = [first, second].find(({ unknownCode }) => unknownCode === "cannot-host");
  if (unhosted !== undefined) return first.verdict === "invalid" ? first : unhosted;
  const where = forReason("determinism", () => describeDivergence(prepared, first.seed));
  return withDivergence(prepared, first, second, where);
}

/** Gives `first` a violation of determinism. `where` describes the first difference, if that is known. */
export function withDivergence(prepared: Prepared, first: Run, second: Run, where?: string): Run {
  return {
    ...first,
    verdict: "invalid",
    violation: {
      family: "contract",
      check: "determinism",
      sentence: `seed ${first.seed} gave a different run when it was repeated in the same process. ${where ?? `Look for ${suspectsIn(prepared)}, and for values that come from outside the run.`}`,
      code: "determinism",
      data: { seed: first.seed, digest: first.digest, other: second.digest },
      atUs: first.virtualUs,
    },
  };
}

/** A process has new modules in each run. */
export const suspectedPackages = ({ world }: Prepared): readonly string[] =>
  world.policy.hasProcesses ? [] : packagesWithRandomBytes();

/** Takes back a violation of determinism that a package may have caused, since such a package is correct outside the simulation. */
export function excusePackages(prepared: Prepared, run: Run): Run {
  const packages = suspectedPackages(prepared);
  if (run.violation?.check !== "determinism" || packages.length === 0) return run;
  const { violation: _violation, ...rest } = run;
  const unknown =
    `a run went differently when it was repeated, and handlers draw random bytes through ${packages.join(" and ")}. ` +
    "Such a package may keep bytes or its last id at module level, where they outlive the run. Make ids with crypto.randomUUID(), " +
    "or run the code as a program with seedquake/node, which has its own modules in each process. " +
    "A variable at module level in your own code has the same effect";
  return { ...rest, verdict: "unknown", unknown, unknownCode: "ambient" };
}

/** Replaces the verdict of a run whose code has kept state from earlier runs: see leaked-state.ts. */
export function withLeakedState(run: Run): Run {
  const sentence =
    "state outlives a run: the first run went differently when it was repeated after others. " +
    "Look for a variable at module level or a static field, and keep that state in the node or on ctx.disk.";
  const violation = { family: "contract", check: "determinism", code: "determinism", sentence } as const;
  return { ...run, verdict: "invalid", violation: { ...violation, data: { seed: run.seed }, atUs: run.virtualUs } };
}
