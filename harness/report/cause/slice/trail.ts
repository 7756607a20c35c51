/** Puts the trail of a value into the story of a protocol or a program, whose steps are events. */

import type { TracedRun } from "../../../run/run.ts";
import { formatData } from "../../words/text.ts";
import type { CauseStep } from "../step.ts";
import { type Sighting, type Trail, trailOf } from "../trail/index.ts";
import { emptyReadText, messageText, sightingText } from "../trail/words.ts";
import type { Event, Events } from "./events.ts";

const maxSightings = 5;
/** What is left of the relevance of an event before the first operation, such as one of a handshake. */
const beforeOperations = 0.5;

export interface TrailInEvents {
  /** The slice, in which the events of the trail have relevance 1. */
  focus(slice: ReadonlyMap<Event, number>): ReadonlyMap<Event, number>;
  /** The contents that have the value. A step has room only for the short fields of a message. */
  detailsOf(event: Event): Pick<CauseStep, "details">;
}

export function trailInEvents(run: TracedRun, events: Events): TrailInEvents {
  const trail = trailOf(run);
  if (trail === undefined) return { focus: (slice) => slice, detailsOf: () => ({}) };
  const eventOf = ({ record }: Sighting): Event | undefined => events.of(record.n);
  const shown = trail.ranked.filter(eventOf).slice(0, maxSightings);
  const reads = new Map(trail.emptyReads.map((read) => [events.of(read.response.record.n), read]));
  const required = [...shown.map(eventOf), ...reads.keys()].filter((event) => event !== undefined);
  const firstInvoke = run.trace.find(({ kind }) => kind === "invoke")?.n ?? 0;
  return {
    focus(slice) {
      const lowered = [...slice].map(([event, relevance]): [Event, number] => [
        event,
        relevance < 1 && event.record.n < firstInvoke ? relevance * beforeOperations : relevance,
      ]);
      return new Map([...lowered, ...required.map((event): [Event, number] => [event, 1])]);
    },
    detailsOf(event) {
      const details = shown.filter((one) => eventOf(one) === event).flatMap((one) => detailOf(one, trail, shown));
      const read = reads.get(event);
      if (read !== undefined) details.push(emptyReadText(read, trail.value));
      return details.length === 0 ? {} : { details: [...new Set(details)] };
    },
  };
}

function detailOf(sighting: Sighting, { value }: Trail, shown: readonly Sighting[]): string | [] {
  const { how, carrier } = sighting;
  if (how !== "in") return sightingText(sighting, value);
  const hasSend = shown.some((one) => one.carrier === carrier && one.how === "out");
  return `this message has ${formatData(value)}${hasSend ? "" : `: ${messageText(carrier, value)}`}`;
}
