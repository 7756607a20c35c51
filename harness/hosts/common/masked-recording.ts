/** Masks what a run has recorded, before checkers quote it and signatures are made of it. */

import type { Observation } from "../../observations/observation.ts";
import type { TraceRecord } from "../../sim/model/trace.ts";
import { DataMask } from "../../text/masked-values.ts";
import { type Mask, withNames } from "../../text/secrets.ts";
import type { World } from "../../worlds/world.ts";
import { learnFromHttp } from "./run-secrets.ts";

type Recording = ReturnType<World["run"]>;

/** The fields of trace records that hold what programs print, send, store or return. */
const said = ["message", "more", "name", "request", "data", "value", "text", "result", "error", "output", "sentence", "page"];

/**
 * The responses in the history stay as they are until the checkers have judged them: see run/secrets.ts. Observations keep the `names` of
 * servers and roles.
 */
export function masked(recording: Recording, mask: Mask, names: readonly string[] = []): Recording {
  const data = new DataMask(mask);
  const inRecord = (record: TraceRecord): TraceRecord =>
    Object.fromEntries(
      Object.entries(record).map(([key, field]) => [key, said.includes(key) ? data.value(field) : field]),
    ) as never;
  const inText = (text: string): string => withNames(mask(text), names, mask);
  const inObservation = ({ text, example, item, place, data: values, ...rest }: Observation): Observation => ({
    ...rest,
    text: inText(text),
    ...(example !== undefined && { example: inText(example) }),
    ...(item !== undefined && { item: inText(item) }),
    ...(place !== undefined && { place: inText(place) }),
    ...(values && { data: data.value(values) as typeof values }),
  });
  const { trace, history, stop, facts, hostLimit, observations } = recording;
  return {
    ...recording,
    ...(hostLimit !== undefined && { hostLimit: mask(hostLimit) }),
    ...(observations && { observations: observations.map(inObservation) }),
    trace: trace.map(inRecord),
    history: history.map((operation) =>
      operation.reason === undefined ? operation : { ...operation, reason: mask(operation.reason) },
    ),
    stop: stop && {
      ...stop,
      sentence: mask(stop.sentence),
      ...(stop.data && { data: data.value(stop.data) as typeof stop.data }),
    },
    ...(facts && { facts: new Set([...facts].map(mask)) }),
  };
}

/** Learns the cookies and tokens in the traffic of a trace, which has also those that no built-in client has seen. */
export function learnFromTrace({ trace }: Recording): void {
  for (const record of trace) {
    const { bytes } = Object(record.kind === "send" && record.message);
    if (typeof bytes === "string") learnFromHttp(bytes);
    if (record.kind === "log") learnFromHttp(record.message);
  }
}
