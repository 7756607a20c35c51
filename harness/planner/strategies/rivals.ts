/**
 * Lets two nodes send the same request to a third, with a crash of the third between the two. It shows a decision that the crashed node has
 * forgotten.
 *
 * Where the second node would not send it at that moment, messages are delayed or repeated, or the first node is cut off for a while, as far as
 * the scenario allows it. A run without the crash shows first whether both do ask.
 */

import type { Params, PlannedFault } from "../../faults/fault.ts";
import { formatLink } from "../../faults/links.ts";
import type { NodeId } from "../../protocol.ts";
import type { Plan, Scenario } from "../../worlds/scenario.ts";
import type { Chance } from "../common/chance.ts";
import type { PlanContext } from "../common/context.ts";
import { withFaults } from "../common/groups.ts";
import {
  briefest,
  crashAt,
  type GeneratedFault,
  holds,
  type Input,
  Recorder,
  type SendPoint,
  triggerBefore,
} from "./deviations.ts";

/** The id prefix of faults that provoke a rival message. */
const rivalName = "rival";

/** An input whose sender is known. */
type InputWithSender = Input & { readonly sending: SendPoint };

/** An input that made its node write, and another one that may come in its place. */
export interface Rivalry {
  readonly kind: string;
  readonly input: InputWithSender;
  /** If absent, the sender is isolated so that another node may send a rival message. */
  readonly rival?: InputWithSender;
}

/** The maximum number of rivals per input. The nearest in time are kept. */
const maxRivals = 3;

export function rivalries(context: PlanContext, inputs: readonly Input[]): readonly Rivalry[] {
  const { scenario } = context;
  const servers = new Set(scenario.servers.map(({ id }) => id));
  const withinUs = Math.max(slowestUs(scenario), ...holds(context).map((item) => item.for?.maxUs ?? 0));
  const groups = Map.groupBy(inputs.filter(hasSender), ({ node, handler }) => `${node}\n${handler}`);
  return [...groups.values()].flatMap((asked) =>
    asked
      .filter(({ writes }) => writes)
      .flatMap((input): readonly Rivalry[] => {
        const apartUs = (other: InputWithSender): number => {
          const [elder, younger] = inOrder(input, other);
          return younger.atUs - elder.sending.atUs;
        };
        const rivals = asked
          .filter((other) => areRivals(input, other) && apartUs(other) < withinUs)
          .toSorted((one, other) => apartUs(one) - apartUs(other))
          .slice(0, maxRivals);
        const alone = servers.has(input.sending.from) ? [{ kind: `${input.handler}, alone`, input }] : [];
        return [...rivals.map((rival) => ({ kind: input.handler, input, rival })), ...alone];
      }),
  );
}

function hasSender(input: Input): input is InputWithSender {
  return input.sending !== undefined && !input.isRequest;
}

/** Whether two different senders sent the same type of message to the same node. */
function areRivals(one: InputWithSender, other: InputWithSender): boolean {
  return one.node === other.node && one.handler === other.handler && one.sending.from !== other.sending.from;
}

function inOrder(one: InputWithSender, other: InputWithSender): readonly [InputWithSender, InputWithSender] {
  return one.atUs < other.atUs ? [one, other] : [other, one];
}

/** A plan with a crash between two rival messages. Undefined if that could not be arranged. */
export function rivalry(
  context: PlanContext,
  base: Plan,
  seed: number,
  both: Rivalry,
  id: string,
  chance: Chance,
): Plan | undefined {
  const generated = briefest(context, both.input.node, chance);
  if (generated?.forUs === undefined) return undefined;
  const { forUs } = generated;
  const nudges = generateNudges(context, both, forUs, chance).map(
    (fault, i): PlannedFault => ({ id: `${rivalName}.${i + 1}`, ...fault }),
  );
  const plan = withFaults(base, [...nudges, ...base.faults]);
  const between = choosePair(context, plan, seed, both, forUs, chance);
  if (between === undefined) return undefined;
  return { ...plan, faults: [placeCrash(context, between, { ...generated, forUs }, id, chance), ...plan.faults] };
}

/** How long after the original messages a rival may still arrive. */
const nearUs = 1_000_000;

/** Finds two rival messages in a planning run, with time for a crash between them. Prefers the intended pair. */
function choosePair(
  context: PlanContext,
  plan: Plan,
  seed: number,
  { input, rival }: Rivalry,
  forUs: number,
  chance: Chance,
): readonly [InputWithSender, InputWithSender] | undefined {
  const [elder, younger] = rival === undefined ? [input, input] : inOrder(input, rival);
  const untilUs = Math.min(younger.atUs + nearUs, plan.healAtUs);
  const recorder = new Recorder();
  context.observe(seed, plan, recorder.observer);
  const asked = recorder.inputs.filter(hasSender).filter((one) => {
    const isNear = one.atUs >= elder.sending.atUs && one.atUs < untilUs;
    return isNear && one.node === input.node && one.handler === input.handler;
  });
  const pairs = asked.flatMap((first, i) =>
    (first.writes ? asked : [])
      .slice(i + 1)
      .filter((second) => areRivals(first, second) && second.atUs - first.atUs > forUs + 1)
      .map((second) => [first, second] as const),
  );
  if (pairs.length === 0) return undefined;
  const meant = pairs.filter(([first, second]) => isSame(first, younger) && isSame(second, elder));
  const exposed = pairs.filter(([first]) => first.points.some((point) => point.exposed));
  return chance.pick([meant, exposed, pairs].find((some) => some.length > 0)!.slice(0, maxRivals));
}

function isSame({ sending: one }: InputWithSender, { sending: other }: InputWithSender): boolean {
  return one.from === other.from && one.nth === other.nth;
}

/**
 * Places the crash, usually at an exposed point if there is one. Otherwise it comes right after the first message, or as late as
 * allows a restart before the second.
 */
function placeCrash(
  context: PlanContext,
  [first, second]: readonly [InputWithSender, InputWithSender],
  generated: GeneratedFault & { readonly forUs: number },
  id: string,
  chance: Chance,
): PlannedFault {
  const exposed = first.points.filter((point) => point.exposed);
  const at = exposed.length > 0 && chance.odds(80) ? crashAt(context, chance.pick(exposed), id, chance) : undefined;
  if (at !== undefined) return { ...at, ...generated };
  return { id, atUs: chance.odds(50) ? first.atUs + 1 : second.atUs - generated.forUs - 1, ...generated };
}

/** A fault without its name. */
type Nudge = Omit<PlannedFault, "id">;

/** The duration of a link fault that is meant for a single send. */
const momentUs = 1;
const allPpm = 1_000_000;

function generateNudges(context: PlanContext, { input, rival }: Rivalry, forUs: number, chance: Chance): readonly Nudge[] {
  const responses = speedUpLinks(context, input, chance);
  if (rival === undefined) return [...isolateSender(context, input, chance), ...responses];
  const [elder, younger] = inOrder(input, rival);
  const unheard = [input, younger].flatMap((one) => (chance.odds(50) ? isolateSender(context, one, chance) : []));
  return [...swapArrivals(context, elder, younger, forUs, chance), ...unheard, ...responses];
}

/** Faults that make the later message arrive first, and the earlier one after the restart. */
function swapArrivals(
  context: PlanContext,
  elder: InputWithSender,
  younger: InputWithSender,
  forUs: number,
  chance: Chance,
): readonly Nudge[] {
  const { weather: conditions } = context.scenario;
  const one = ({ sending, node }: InputWithSender, fault: string, params: Params): Nudge => ({
    fault,
    ...triggerBefore({ node: sending.from, nth: sending.nth }),
    forUs: momentUs,
    params: { links: [formatLink({ from: sending.from, to: node })], ...params },
  });
  const maxUs = heldUs(context, elder.sending.from, elder.node, chance) ?? 0;
  const extraUs = younger.atUs - elder.sending.atUs + forUs + chance.between(1_000, 50_000);
  if (extraUs <= maxUs && chance.odds(80)) {
    // A duplicate leaves the original in place, so the rest of the run stays the same.
    return conditions.duplicatePpm > 0 && chance.odds(60)
      ? [one(elder, "duplicate", { ppm: allPpm, copies: 1, lateUs: extraUs })]
      : [one(elder, "slow-lane", { ppm: allPpm, extraUs: chance.between(extraUs, Math.min(maxUs, extraUs + 500_000)) })];
  }
  if (conditions.latency.kind === "constant") return [];
  return [elder, younger].flatMap((asked) =>
    chance.odds(50) ? [one(asked, "bias", { toward: chance.pick(["late", "early"]) })] : [],
  );
}

/** Faults that speed up messages to and from the node for a while. */
function speedUpLinks({ scenario }: PlanContext, { node, sending, atUs }: InputWithSender, chance: Chance): readonly Nudge[] {
  if (scenario.weather.latency.kind === "constant") return [];
  const others = scenario.servers.map(({ id }) => id).filter((id) => id !== node);
  const early = (links: readonly string[], fromUs: number): readonly Nudge[] =>
    links.length === 0 ? [] : [{ fault: "bias", atUs: fromUs, forUs: slowestUs(scenario), params: { links, toward: "early" } }];
  return [
    ...(chance.odds(50)
      ? early(
          others.map((to) => formatLink({ from: node, to })),
          atUs,
        )
      : []),
    ...(chance.odds(30)
      ? early(
          others.map((from) => formatLink({ from, to: node })),
          sending.atUs + 1,
        )
      : []),
  ];
}

/** Delays the sender's messages to the other servers, and sometimes its later messages to this receiver too. */
function isolateSender(
  context: PlanContext,
  { node, atUs, sending: { from, first } }: InputWithSender,
  chance: Chance,
): readonly Nudge[] {
  const servers = context.scenario.servers.map(({ id }) => id);
  if (!servers.includes(from)) return [];
  const others = servers.filter((id) => id !== from && id !== node);
  return [
    ...delayLinks(context, from, others, triggerBefore({ node: from, nth: first }), chance),
    ...(chance.odds(60) ? delayLinks(context, from, [node], { atUs: atUs + 1 }, chance) : []),
  ];
}

/** Holds the links if the scenario allows it. Otherwise makes them as slow as their latency range allows. */
function delayLinks(
  context: PlanContext,
  from: NodeId,
  by: readonly NodeId[],
  when: Pick<Nudge, "atUs">,
  chance: Chance,
): readonly Nudge[] {
  const { scenario } = context;
  const lie = (fault: string, nodes: readonly NodeId[], forUs: number, params: Params): readonly Nudge[] =>
    nodes.length === 0
      ? []
      : [{ fault, ...when, forUs, params: { links: nodes.map((to) => formatLink({ from, to })), ...params } }];
  const held = new Map(by.map((to) => [to, heldUs(context, from, to, chance)]));
  const holdable = by.filter((to) => held.get(to) !== undefined);
  if (holdable.length > 0) return lie("hold", holdable, Math.min(...holdable.map((to) => held.get(to)!)), {});
  return scenario.weather.latency.kind === "constant" ? [] : lie("bias", by, slowestUs(scenario), { toward: "late" });
}

/** The approximate maximum latency of a message. */
function slowestUs({ weather: { latency } }: Scenario): number {
  switch (latency.kind) {
    case "constant":
      return latency.us;
    case "exponential":
      return latency.minUs + 5 * latency.meanUs;
    default:
      return latency.maxUs;
  }
}

/** Generates a duration for which the scenario may hold this link. Undefined if no hold covers it. */
function heldUs(context: PlanContext, from: NodeId, to: NodeId, chance: Chance): number | undefined {
  const { scenario, source } = context;
  for (const { id } of chance.shuffled(holds(context))) {
    for (let i = 0; i < 8; i++) {
      if (coversLink(scenario, source.params(chance.next, id), from, to)) return source.lasting(chance.next, id);
    }
  }
  return undefined;
}

/** Whether a fault's parameters may cover this link. A selector may resolve to any server. */
function coversLink({ servers }: Scenario, { links, nodes, direction, clients }: Params, from: NodeId, to: NodeId): boolean {
  if (Array.isArray(links)) return links.includes(formatLink({ from, to }));
  const isServer = (node: NodeId): boolean => servers.some(({ id }) => id === node);
  if (clients === false && !(isServer(from) && isServer(to))) return false;
  const isMeant = (node: NodeId): boolean => (Array.isArray(nodes) ? nodes.includes(node) : isServer(node));
  return (direction !== "in" && isMeant(from)) || (direction !== "out" && isMeant(to));
}
