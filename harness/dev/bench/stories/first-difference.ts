/** Finds the first step at which a mutant's run differs from the run of the correct code with the same plan. */

import { inputs as handlerKinds } from "../../../report/cause/slice/events.ts";
import type { Prepared } from "../../../run/prepared.ts";
import type { TracedRun } from "../../../run/run.ts";
import { runTraced } from "../../../run/simulate.ts";
import { effectKind } from "../../../sim/contract/effects.ts";
import { json } from "../../../text/data.ts";

/** One call of a handler. */
interface Call {
  readonly node: string;
  readonly atUs: number;
  /** Its messages, timers, writes, facts and results, as a text that is equal for equal effects. */
  readonly effects: string;
}

export interface ObservedRun {
  readonly run: TracedRun;
  readonly calls: readonly Call[];
}

/** Runs a seed with a trace. A trace does not show where a timer is set or cancelled, so the effects of each handler are kept too. */
export function observe(prepared: Prepared, seed: number): ObservedRun {
  const calls: Call[] = [];
  const run = runTraced(prepared, seed, {
    observer({ id }, _handler, { kinds, subjects, numbers, hashes, count }, { atUs }) {
      const effects = kinds.slice(0, count).flatMap((kind, i) => {
        if (kind === effectKind.goal || kind === effectKind.log) return [];
        const { id: receiver, name } = Object(subjects[i]) as { readonly id?: string; readonly name?: string };
        return [`${kind} ${receiver ?? name ?? subjects[i]} ${numbers[i]} ${hashes[i]}`];
      });
      calls.push({ node: id, atUs, effects: effects.join() });
    },
  });
  return { run, calls };
}

/** The trace record of the first handler that has other effects, or that changes a field of its node to another value. */
export function firstDifference(wrong: ObservedRun, right: ObservedRun): number | undefined {
  const found = [byEffects(wrong, right), byState(wrong.run, right.run)].filter((n) => n !== undefined);
  return found.length === 0 ? undefined : Math.min(...found);
}

function byEffects(wrong: ObservedRun, right: ObservedRun): number | undefined {
  const place = right.calls.findIndex((call, i) => json(call) !== json(wrong.calls[i] ?? null));
  // A handler that throws is not observed, so the call is taken from the correct run.
  const call = right.calls[place];
  if (call === undefined) return undefined;
  const isSameMoment = ({ node, atUs }: Pick<Call, "node" | "atUs">): boolean => node === call.node && atUs === call.atUs;
  const nth = right.calls.slice(0, place).filter(isSameMoment).length;
  return wrong.run.trace.filter((record) => handlerKinds.has(record.kind) && isSameMoment(record))[nth]?.n;
}

/** Records are matched by their place among the handlers, since log lines shift their numbers. */
function byState(wrong: TracedRun, right: TracedRun): number | undefined {
  const changesOf = ({ trace, states }: TracedRun) => {
    const byRecord = new Map(states.map((state) => [state.n, state]));
    return trace.filter(({ kind }) => handlerKinds.has(kind)).map(({ n }) => ({ n, state: byRecord.get(n) }));
  };
  // A mutant may be built with other fields or settings. That is not a step.
  const atStart = ({ states, trace }: TracedRun) =>
    new Map(states.filter(({ n }) => trace[n - 1]?.kind === "start").map(({ node, changed }) => [node, changed]));
  const [ours, theirs] = [atStart(wrong), atStart(right)];
  const others = changesOf(right);
  return changesOf(wrong).find(({ state }, i) => {
    const other = others[i]?.state;
    const node = (state ?? other)?.node ?? "";
    return Object.keys({ ...state?.changed, ...other?.changed })
      .filter((field) => json(ours.get(node)?.[field]) === json(theirs.get(node)?.[field]))
      .some((field) => json(state?.changed[field]) !== json(other?.changed[field]));
  })?.n;
}
