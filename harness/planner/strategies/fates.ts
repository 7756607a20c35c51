/**
 * Delays, duplicates or drops single messages. They are chosen by type, so that a rare message is hit as often as a heartbeat.
 * Those of a program are also chosen by the type that they react to: the first append of a new leader differs from all others only in that.
 */

import type { Params, PlannedFault } from "../../faults/fault.ts";
import { formatLink, type Links, splitParams } from "../../faults/links.ts";
import type { NodeId } from "../../protocol.ts";
import type { FaultItem, Scenario } from "../../worlds/scenario.ts";
import { generateMoment } from "../common/census.ts";
import type { Chance } from "../common/chance.ts";
import { isProgram, type PlanContext, type Strategy } from "../common/context.ts";
import { withFaults } from "../common/groups.ts";
import { holds } from "./deviations.ts";

/** The id prefix of the faults that this strategy adds. */
const fateName = "fate";

/** The duration of a link fault that is meant for a single send. */
const momentUs = 1;
/** The same for all that a program sends in reaction to a message, which takes it some time. */
const reactionUs = 1_000;
const allPpm = 1_000_000;
const minLateUs = 1_000;

/** The number of messages targeted per run. Some of them are never sent. */
const messages = 40;

/** Only fates that the scenario already allows, through its network conditions or a hold. */
type Word = "held up" | "slow" | "twice" | "lost";

export const fates: Strategy = (context) => (plan, chance) => {
  const { scenario } = context;
  const counts = context.counts();
  const servers = new Set(scenario.servers.map(({ id }) => id));
  const triggers: readonly string[] = isProgram(context) ? ["send", "receive"] : ["send"];
  const kinds = counts.kinds.filter(
    ({ what, at }) => triggers.includes(what) && [...at.keys()].some((node) => servers.has(node)),
  );
  const held = holds(context);
  const words = wordsOf(scenario, held);
  if (kinds.length === 0 || words.length === 0) return plan;
  const faults: PlannedFault[] = [];
  let losses = context.usesTcp === true ? maxLosses(scenario.weather.lossPpm) : messages;
  for (let i = 1; i <= messages; i++) {
    const kind = chance.pick(kinds);
    const by = chance.pick([...kind.at.keys()].filter((node) => servers.has(node)));
    const what = fateOf(context, chance.pick(words), by, held, chance);
    if (what === undefined) continue;
    const moment = generateMoment("before", kind, by, counts.runs, chance);
    if (what.fault === "loss" && losses-- <= 0) continue;
    const forUs = kind.what === "send" ? momentUs : reactionUs;
    faults.push({ id: `${fateName}.${i}`, fault: what.fault, params: what.params, atUs: 0, moment, forUs });
  }
  return withFaults(plan, [...plan.faults, ...faults]);
};

/**
 * How many losses the search adds to a run of an app. They may all hit one segment and its retransmissions, so there are only as many as the
 * network would lose in a row once in 10,000 times.
 */
function maxLosses(lossPpm: number): number {
  let count = 0;
  for (let ppm = lossPpm; ppm >= 100 && count < messages; ppm = Math.floor((ppm * lossPpm) / allPpm)) count++;
  return Math.max(1, count);
}

function wordsOf({ weather: conditions }: Scenario, held: readonly FaultItem[]): readonly Word[] {
  const words: Word[] = [];
  // Double weight: stale messages find the most bugs.
  if (held.length > 0) words.push("held up", "held up");
  if (conditions.latency.kind !== "constant") words.push("slow");
  if (conditions.duplicatePpm > 0) words.push("twice");
  if (conditions.lossPpm > 0) words.push("lost");
  return words;
}

function fateOf(
  context: PlanContext,
  word: Word,
  by: NodeId,
  held: readonly FaultItem[],
  chance: Chance,
): { readonly fault: string; readonly params: Params } | undefined {
  if (word === "held up") return delayMessage(context, by, chance.pick(held), chance);
  const lateUs = held.length === 0 ? undefined : latenessUs(context, chance.pick(held), chance);
  const { servers, clients } = context.scenario;
  const others = servers.map(({ id }) => id).filter((id) => id !== by);
  const receivers = others.length > 0 && chance.odds(50) ? [chance.pick(others)] : [...others, ...clients];
  const links = receivers.map((to) => formatLink({ from: by, to }));
  if (word === "slow") return { fault: "bias", params: { links, toward: "late" } };
  // The original arrives on time, and the copy when it is already stale.
  const late = lateUs === undefined ? {} : { copies: 1, lateUs };
  if (word === "twice") return { fault: "duplicate", params: { links, ppm: allPpm, ...late } };
  return { fault: "loss", params: { links, ppm: allPpm } };
}

/** Delays one message as a hold of these links could, without delaying the others. */
function delayMessage(context: PlanContext, by: NodeId, item: FaultItem, chance: Chance): ReturnType<typeof fateOf> {
  const extraUs = latenessUs(context, item, chance);
  if (extraUs === undefined) return undefined;
  for (let i = 0; i < 6; i++) {
    const links = context.source.params(chance.next, item.id);
    if (mayMeet(links, by))
      return { fault: "slow-lane", params: { ...splitParams(links as Links & Params).links, ppm: allPpm, extraUs } };
  }
  return undefined;
}

/** Generates a delay as a share of a hold's duration, because a message may arrive at any time during the hold. */
function latenessUs({ source }: PlanContext, { id }: FaultItem, chance: Chance): number | undefined {
  const maxUs = source.lasting(chance.next, id);
  if (maxUs === undefined) return undefined;
  const [min, max] = chance.odds(50) ? [2, 30] : [30, 100];
  return Math.max(minLateUs, Math.floor((maxUs * chance.between(min, max)) / 100));
}

/** Whether a fault's parameters may cover a link on which this node sends. */
function mayMeet({ links, nodes, direction }: Params, by: NodeId): boolean {
  if (Array.isArray(links)) return links.some((link: string) => link.startsWith(`${by} `));
  return direction === "in" || !Array.isArray(nodes) || nodes.includes(by);
}
