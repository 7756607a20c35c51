/** The steps in the story of a protocol or a program: its faults, and the most relevant events of its causal slice. */

import type { TracedRun } from "../../../run/run.ts";
import type { TraceRecord } from "../../../sim/model/trace.ts";
import type { OperationWords } from "../../words/events.ts";
import { endOfStop } from "../faults/crash.ts";
import { withRestartReads } from "../faults/restart-reads.ts";
import { endSteps, faultSteps } from "../faults/steps.ts";
import { changeChooserOf } from "../relevant-changes.ts";
import type { CauseStep } from "../step.ts";
import { chooseEvents } from "./choose.ts";
import { describerOf } from "./describe.ts";
import { type Event, type Events, eventsOf } from "./events.ts";
import { slice } from "./slice.ts";
import { type Named, startsOfFaults, startsOfViolation, violatingRecord } from "./starts.ts";
import { trailInEvents } from "./trail.ts";

export interface SliceOptions extends Named {
  /** Whether shrinking has shown that the failure needs every fault. */
  readonly isMinimal: boolean;
  /** The same run without its mutant. */
  readonly correct: TracedRun | undefined;
}

/** What the time and the node of a step take of a line. */
const headLength = 20;
/** What a change that is left out still takes. Otherwise its room would go to steps that matter even less. */
const hiddenLength = 50;
/** How much of its length a step counts if handlers wait. Their work is spread over more events, each of which says what it continues. */
const shareWithWaits = 0.7;

/** Unsorted, and without the step of the violation. */
export function sliceSteps(run: TracedRun, words: OperationWords, options: SliceOptions): CauseStep[] {
  const { trace } = run;
  const events = eventsOf(run, options.correct);
  const starts = startsOfViolation(run, events, options);
  const own = slice(events, starts);
  const ofNode = new Map([...own].reverse().map(([{ record }, relevance]) => [record.node, relevance]));
  // An effect at a node is as relevant as that node, and more so if the slice reaches the restart after it.
  const relevanceOf = (effect: TraceRecord): number => {
    const event = events.of(effect.kind === "crash" ? (endOfStop(trace, effect)?.n ?? 0) : effect.n);
    const nodes = effect.kind === "send" ? [effect.node, effect.to] : [effect.node];
    const damage = effect.kind === "crash" && effect.damaged !== undefined ? 1 : 0;
    return (Math.min(...nodes.map((node) => ofNode.get(node) ?? 0)) * (1 + damage) + ((event && own.get(event)) ?? 0)) / 3;
  };
  const chooseChanges = changeChooserOf(run);
  const restarts = new Set<Event>();
  const faults = faultSteps(run, words, { isMinimal: options.isMinimal, relevance: relevanceOf }).map((step) => {
    const restart = events.of(endOfStop(trace, trace[step.n - 1]!)?.n ?? 0);
    if (restart === undefined) return step;
    restarts.add(restart);
    return { ...withRestartReads(run, step, restart.record), changes: chooseChanges(restart.changes).shown };
  });

  const describe = describerOf(run, words, chooseChanges);
  // The step of a crash shows its restart.
  const stepOf = (event: Event): CauseStep | undefined => (restarts.has(event) && !hasFacts(event) ? undefined : describe(event));
  const trail = trailInEvents(run, events);
  const whole = trail.focus(slice(events, [...starts, ...startsOfFaults(run, events)]));
  const share = trace.some(({ task }) => task !== undefined) ? shareWithWaits : 1;
  const chosen = chooseEvents(events, whole, (event) => lengthOf(stepOf(event), share, chooseChanges(event.changes).hiddenCount));
  // Any field of the message that led to the violation may have decided it. Those fields take no room from other steps.
  const violating = events.of(violatingRecord(run, options)?.n ?? 0);
  const shown = [...chosen, ...findResponders(events, chosen).filter(stepOf)].map((event) => ({
    ...describe(event, event === violating)!,
    ...(restarts.has(event) && { changes: [] }),
    ...trail.detailsOf(event),
  }));
  const steps = [...faults, ...shown];
  return [...steps, ...endSteps(run, words, steps)];
}

/** The missing events in which a handler that is shown continued, and sent a response that is shown. They say how early it left. */
function findResponders(events: Events, chosen: readonly Event[]): Event[] {
  const shown = new Set<Event | undefined>(chosen);
  const senders = chosen.flatMap(({ record }) =>
    record.task?.response === "expected" || isResponse(record) ? (events.of(record.cause) ?? []) : [],
  );
  return [...new Set(senders)].filter(
    (sender) => !shown.has(sender) && sender.record.task?.continues?.some(({ n }) => shown.has(events.of(n))),
  );
}

const isResponse = (record: TraceRecord): boolean => record.kind === "deliver" && record.channel === "answer";

const hasFacts = ({ effects }: Event): boolean => effects.some(({ kind }) => kind === "fact");

function lengthOf(step: CauseStep | undefined, share: number, hiddenCount: number): number | undefined {
  return (
    step && share * (headLength + step.text.length + step.changes.join("; ").length + Math.min(2, hiddenCount) * hiddenLength)
  );
}
