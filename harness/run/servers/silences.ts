/** Observes the services that have stopped talking after a disruption. */

import { type Disruption, rebootRow } from "../../check/servers/disruptions.ts";
import type { Observation } from "../../observations/observation.ts";
import { isSameLink } from "../../planner/servers/reactive/services/messages.ts";
import { formatUs } from "../../text/units.ts";
import type { Plan } from "../../worlds/scenario.ts";
import type { RegularLink, Silence } from "../../worlds/servers/services.ts";
import type { Stage } from "../../worlds/servers/stage.ts";
import type { PlayedRecording, WorldOptions } from "../../worlds/world.ts";
import type { Prepared } from "../prepared.ts";
import { measureServiceOf } from "./replication.ts";

export type RecordRun = (prepared: Prepared, seed: number, options: WorldOptions & { readonly plan: Plan }) => PlayedRecording;

/** Returns the function for a control run that also finds the links with regular traffic at its end, and adds them to `links`. */
export function withSurvey(record: RecordRun, links: RegularLink[], readsValues: boolean): RecordRun {
  return (prepared, seed, options) => {
    let regular: readonly RegularLink[] = [];
    const experiment = (stage: Stage): void => {
      regular = measureServiceOf(prepared, options.plan, stage)?.traffic?.regular ?? [];
    };
    const purpose = { kind: "measure", describes: false, readsValues, experiment } as const;
    const recording = record(prepared, seed, { ...options, purpose });
    links.push(...regular);
    return recording;
  };
}

/**
 * Adds an observation for each silence that the faults have caused. Traffic may also end by itself, as when a
 * cache has warmed, so a run with the same requests and no faults must still have it at that time.
 * That run is not needed if a longer one has had all these links among its `lasting` ones.
 */
export function withSilences(
  prepared: Prepared,
  seed: number,
  recording: PlayedRecording,
  record: RecordRun,
  lasting: readonly RegularLink[] = [],
): PlayedRecording {
  const { findings, playedPlan, observations = [] } = recording;
  const silences = findings?.silences ?? [];
  if (silences.length === 0 || playedPlan === undefined) return recording;
  const healAtUs = Math.max(...silences.map(({ sinceUs }) => sinceUs));
  // The measurement numbers its requests as the director did.
  const operations = playedPlan.operations.filter(({ atUs }) => atUs < healAtUs).map((one, i) => ({ ...one, id: `o${i + 1}` }));
  const plan = { ...playedPlan, operations, faults: [], healAtUs };
  const regular = [...lasting];
  const isConfirmed = (silence: Silence): boolean =>
    regular.some((link) => isSameLink(link, silence) && (link.isShared || !silence.isShared));
  if (!silences.every(isConfirmed)) withSurvey(record, regular, false)(prepared, seed, { plan });
  const confirmed = silences.filter(isConfirmed);
  const disruptions = confirmed.reduce(markSilentRows, findings?.disruptions ?? []);
  return {
    ...recording,
    findings: { ...findings, disruptions },
    observations: [...observations, ...confirmed.map(observationOf)],
  };
}

/** The silence lasts through the later rows of its run, until one disrupts the silent service itself. */
export function markSilentRows(rows: readonly Disruption[], silence: Silence): readonly Disruption[] {
  const { from, after } = silence;
  let isSilent = false;
  return rows.map((row) => {
    isSilent = row.label === after || (isSilent && row.service !== from && row.name !== rebootRow.name);
    const { kind } = row.resumption;
    if (!isSilent || kind === "untested" || kind === "never") return row;
    return { caveat: describe(silence), ...row };
  });
}

function describe({ from, to, isShared }: Silence): string {
  return isShared ? `${from} stopped its background traffic to ${to}` : `${from} stopped talking to ${to}`;
}

function observationOf(silence: Silence): Observation {
  const { after, gapUs, forUs, isShared } = silence;
  const silent = formatUs(forUs - (forUs % 1_000_000));
  const usual = formatUs(Math.ceil(gapUs / 100_000) * 100_000);
  return {
    code: "stopped-traffic",
    place: silence.from,
    text: `${describe(silence)}, although the requests succeeded; check that it reconnects and resumes its work`,
    example: `no ${isShared ? "regular data apart from requests" : "data"} in ${silent} after "${after}", but at least every ${usual} without faults`,
  };
}
