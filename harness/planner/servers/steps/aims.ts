/** The faults that `tolerated` aims at a step. Each is an ordinary fault, most of which wait for a moment. */

import type { Params, PlannedFault, PlannedMoment } from "../../../faults/fault.ts";
import type { NodeId } from "../../../protocol.ts";
import type { BadResponse } from "../../../sim/servers/stubs.ts";
import type { Plan, Scenario } from "../../../worlds/scenario.ts";
import { askedServers } from "../../../worlds/world.ts";
import type { Chance } from "../../common/chance.ts";
import type { Step, Work } from "./steps.ts";

/** A fault without its id. It has ended by `endUs` if its step comes as in the run without faults. */
export type AimedFault = Omit<PlannedFault, "id"> & {
  readonly endUs: number;
  /** It only leads up to another fault, so the table does not count it. */
  readonly isPreparation?: true;
};

/** One cell of the table of steps against faults. */
export interface Aim {
  readonly step: string;
  readonly column: string;
  /** The word of the fault of `tolerated` that allows it. */
  readonly fault: string;
  /** The word of another fault that it needs, and that must be tolerated too. */
  readonly preparedBy?: string | undefined;
  /** Its faults are named after this, and not after that item of `tolerated`. */
  readonly name?: string | undefined;
  /** Its run submits only one job and has no other aim, so that each further occurrence of a step is a retry. */
  readonly hasOneJob?: true | undefined;
  /** Whether a repeat may come long after the last effect, when a lease or a backoff ends. Later steps need not wait for it. */
  readonly repeatsLate?: boolean | undefined;
  generate(chance: Chance, plan: Plan): AimedFault[];
}

export interface AimContext {
  readonly scenario: Scenario;
  readonly work: Work;
  /** The servers that may be killed. */
  readonly durable: readonly NodeId[];
  /** The databases that may be restarted. */
  readonly databases: readonly NodeId[];
}

interface Column {
  readonly name: string;
  readonly repeatsLate?: true;
  /** Undefined if it does not apply to the step. */
  aimAt(step: Step, context: AimContext): Pick<Aim, "fault" | "preparedBy" | "name" | "hasOneJob" | "generate"> | undefined;
}

/** Where a fault strikes, and whom. */
interface Place {
  readonly moment: PlannedMoment;
  readonly target: Params;
}

const second = 1_000_000;
/** A shorter gap before a step is no sleep. */
const minSleepUs = second;
/** After a kill during a submit, the client's retry must find the server again. */
const restartUs = 20_000;
const downTimeUs = (chance: Chance): number => 1_000 * chance.pick([20, 100, 500, 2_000]);

/** A client may reconnect well after a short outage, and give up in a long one. */
const outagesUs = [second / 2, 10 * second, 30 * second];
export const restartColumn = "database restart";

const timesOf = ({ workers }: Step): number => workers.reduce((sum, [, times]) => sum + times, 0);
/** Another run may have fewer occurrences, as when a submit fails or another server takes a job. */
const nthOf = (times: number, chance: Chance): number => chance.between(1, Math.ceil(times * 0.6));

/** What a worker does in the step, as a moment names it. */
function nameOf(step: Step): Pick<PlannedMoment, "what" | "name"> {
  return step.kind === "fact" ? { what: "fact", name: step.name } : { what: "send", name: step.request! };
}

/** Just before or after one worker sends the step's request, or records its fact. */
function atWorker(place: "before" | "after", step: Step, chance: Chance): Place {
  const [by, times] = chance.pick(step.workers);
  // The same request may be part of the start.
  return { moment: { place, ...nameOf(step), by, nth: nthOf(times, chance), fromUs: 0 }, target: { nodes: [by] } };
}

/** The name of an effect selects its caller. */
function afterEffect({ name, peer }: Step, nth: number): Place {
  return { moment: { place: "after", what: "fact", name, by: peer!, nth }, target: { select: name } };
}

/** When the step has happened, and its worker does not know that yet. */
function afterStep(step: Step, chance: Chance): Place {
  return step.kind === "effect" ? afterEffect(step, nthOf(timesOf(step), chance)) : atWorker("after", step, chance);
}

const hasMomentBefore = ({ kind, request }: Step): boolean => kind === "fact" || request !== undefined;
const mayKill = ({ workers }: Step, { durable }: AimContext): boolean => workers.every(([node]) => durable.includes(node));

function faultAt(fault: string, step: Step, { moment, target }: Place, params: Params, forUs?: number): AimedFault[] {
  const lasting = forUs === undefined ? {} : { forUs };
  return [{ fault, atUs: 0, moment, ...lasting, params: { ...target, ...params }, endUs: step.lastUs + (forUs ?? 0) }];
}

function killAt(step: Step, placeOf: (chance: Chance) => Place): ReturnType<Column["aimAt"]> {
  return { fault: "kill", generate: (chance) => faultAt("kill", step, placeOf(chance), { disk: "keep" }, downTimeUs(chance)) };
}

function timedKill(nodes: readonly NodeId[], atUs: number, forUs: number): AimedFault {
  return { fault: "kill", atUs, forUs, params: { nodes, disk: "keep" }, endUs: atUs + forUs };
}

/** The stub's fault begins before a request is sent, so it meets at least that one. */
function badResponseAt(
  step: Step,
  responses: readonly BadResponse[],
  maxUs: number,
  minUs = 100_000,
): ReturnType<Column["aimAt"]> {
  if (step.kind !== "effect" || !hasMomentBefore(step)) return undefined;
  const generate = (chance: Chance): AimedFault[] => {
    const place = { ...atWorker("before", step, chance), target: { nodes: [step.peer!] } };
    const forUs = 1_000 * chance.between(minUs / 1_000, maxUs / 1_000);
    return faultAt("bad-response", step, place, { response: chance.pick(responses), effect: step.name }, forUs);
  };
  return { fault: "bad-response", generate };
}

function lostResponse(step: Step): ReturnType<Column["aimAt"]> {
  if (step.kind !== "request") return badResponseAt(step, ["none"], 12 * second);
  const generate = (chance: Chance): AimedFault[] => {
    const nth = nthOf(timesOf(step), chance);
    const moment = { place: "after", what: "receive", name: step.request!, by: step.peer!, nth, fromUs: 0 } as const;
    return faultAt("disconnect", step, { moment, target: { nodes: [step.peer!] } }, { heard: "both" });
  };
  return { fault: "disconnect", generate };
}

/** The first job sleeps from the step before until this one. */
function killInSleep(step: Step, context: AimContext): ReturnType<Column["aimAt"]> {
  const { steps, firstSubmitUs } = context.work;
  const fromUs = steps[steps.indexOf(step) - 1]?.firstUs ?? firstSubmitUs;
  const sleepUs = step.firstUs - fromUs;
  if (sleepUs < minSleepUs || !mayKill(step, context)) return undefined;
  const nodes = step.workers.map(([node]) => node);
  const timeOf = (chance: Chance): number => fromUs + Math.floor((sleepUs * chance.between(20, 90)) / 100);
  return { fault: "kill", generate: (chance) => [timedKill(nodes, timeOf(chance), downTimeUs(chance))] };
}

/** The length of a lease is not known, but `settle` must outlast it. */
function longPause(step: Step, { scenario }: AimContext): ReturnType<Column["aimAt"]> {
  const generate = (chance: Chance): AimedFault[] => {
    const place = hasMomentBefore(step) && chance.odds(50) ? atWorker("before", step, chance) : afterStep(step, chance);
    return faultAt("pause", step, place, {}, Math.min(scenario.settleUs, scenario.longestOutageUs ?? scenario.settleUs));
  };
  return { fault: "pause", generate };
}

/** Any worker may take the retry. It comes when a lease has expired, which `settle` must outlast. */
function killTwice(step: Step, context: AimContext): ReturnType<Column["aimAt"]> {
  if (!mayKill(step, context) || !hasMomentBefore(step)) return undefined;
  const { scenario, durable } = context;
  const roles = scenario.servers.flatMap(({ id, role }) => (step.workers.some(([node]) => node === id) ? role : []));
  const nodes = scenario.servers.flatMap(({ id, role }) => (roles.includes(role) && durable.includes(id) ? id : []));
  const atAttempt = (nth: number): Place => ({ moment: { place: "after", ...nameOf(step), nth, fromUs: 0 }, target: { nodes } });
  const generate = (chance: Chance): AimedFault[] => {
    const kill = (place: Place): AimedFault => faultAt("kill", step, place, { disk: "keep" }, downTimeUs(chance))[0]!;
    const first = kill(step.kind === "effect" ? afterEffect(step, 1) : atAttempt(1));
    // A retry with the same idempotency key is no new effect, so the second kill waits for the request.
    const retry = kill(atAttempt(2));
    return [
      { ...first, isPreparation: true },
      { ...retry, endUs: first.endUs + scenario.settleUs },
    ];
  };
  return { fault: "kill", hasOneJob: true, generate };
}

/** The stub refuses the step until the worker is killed. By then the worker has handled a refusal, and a retry that it keeps only in memory is lost. */
function killInBackoff(step: Step, context: AimContext): ReturnType<Column["aimAt"]> {
  if (step.kind !== "effect" || !mayKill(step, context) || !hasMomentBefore(step)) return undefined;
  const generate = (chance: Chance): AimedFault[] => {
    const { moment, target } = atWorker("before", step, chance);
    const delayUs = 1_000 * chance.between(300, 900);
    const refused = { response: 503, effect: step.name };
    const refusal = faultAt("bad-response", step, { moment, target: { nodes: [step.peer!] } }, refused, delayUs)[0]!;
    const kill = faultAt("kill", step, { moment: { ...moment, delayUs }, target }, { disk: "keep" }, downTimeUs(chance))[0]!;
    return [
      { ...refusal, isPreparation: true },
      { ...kill, endUs: kill.endUs + delayUs },
    ];
  };
  return { fault: "kill", preparedBy: "bad-response", generate };
}

/** The database stops in an orderly way, before the worker can record the step. */
function restartDatabase(step: Step, { scenario, databases }: AimContext): ReturnType<Column["aimAt"]> {
  if (databases.length === 0 || (step.kind === "request" && !hasMomentBefore(step))) return undefined;
  const generate = (chance: Chance): AimedFault[] => {
    const place = { ...afterStep(step, chance), target: { nodes: [chance.pick(databases)] } };
    const forUs = Math.min(chance.pick(outagesUs), scenario.settleUs, scenario.longestOutageUs ?? scenario.settleUs);
    return faultAt("terminate", step, place, { graceUs: 10 * second }, forUs);
  };
  return { fault: "disconnect", name: "tolerated-database-restart", generate };
}

/** In the order in which the seeds take them. */
const columns: readonly Column[] = [
  {
    name: "kill after",
    repeatsLate: true,
    aimAt: (step, context) => (mayKill(step, context) ? killAt(step, (chance) => afterStep(step, chance)) : undefined),
  },
  { name: "lost response", aimAt: lostResponse },
  { name: "kill in sleep", aimAt: killInSleep },
  { name: "status 500", repeatsLate: true, aimAt: (step) => badResponseAt(step, [500], 2 * second) },
  {
    name: "kill before",
    aimAt: (step, context) =>
      mayKill(step, context) && hasMomentBefore(step) ? killAt(step, (chance) => atWorker("before", step, chance)) : undefined,
  },
  { name: "long pause", aimAt: longPause },
  { name: "refusal", aimAt: (step) => badResponseAt(step, [429, 503], 2 * second) },
  // It must outlast the worker's timeout, so that a retry arrives while the first request is still running.
  { name: "late response", aimAt: (step) => badResponseAt(step, ["late"], 40 * second, 12 * second) },
  { name: restartColumn, aimAt: restartDatabase },
  { name: "kill twice", aimAt: killTwice },
  { name: "kill in backoff", aimAt: killInBackoff },
];

/** A submit often writes twice, as to a table and a queue. This kills the servers that take submits after the first write, and at random times around later submits. */
function killInSubmit({ scenario, work, durable }: AimContext): Aim[] {
  const nodes = askedServers(scenario);
  if (!nodes.every((node) => durable.includes(node))) return [];
  const generate = (chance: Chance, { operations }: Plan): AimedFault[] => {
    const submits = operations.filter(({ op }) => op.f === "submit");
    const timeOf = (atUs: number): number =>
      atUs + chance.between(Math.floor(work.submitUs / 4), Math.ceil(work.submitUs * 1.25));
    const timed = (some: typeof submits): AimedFault[] => some.map(({ atUs }) => timedKill(nodes, timeOf(atUs), restartUs));
    const [first] = submits;
    if (first === undefined || work.firstCommit === undefined) return timed(chance.some(submits, 3));
    const moment = { place: "after", ...work.firstCommit, nth: 1, fromUs: first.atUs } as const;
    const later = submits.filter(({ atUs }) => atUs > first.atUs + 2 * work.submitUs);
    return [{ ...timedKill(nodes, first.atUs + work.submitUs, restartUs), atUs: 0, moment }, ...timed(chance.some(later, 2))];
  };
  return [{ step: "submit", column: "kill after", fault: "kill", generate }];
}

/** All aims whose faults the scenario tolerates. Each step comes once before any comes again. */
export function aimsOf(context: AimContext): Aim[] {
  const ofSteps = columns.flatMap(({ name: column, repeatsLate, aimAt }) =>
    context.work.steps.flatMap((step) => {
      const aim = aimAt(step, context);
      return aim === undefined ? [] : { ...aim, step: step.name, column, repeatsLate };
    }),
  );
  const tolerated = new Set(context.scenario.faults.flatMap(({ fault, isOptional }) => (isOptional === true ? fault : [])));
  const isTolerated = ({ fault, preparedBy = fault }: Aim): boolean => tolerated.has(fault) && tolerated.has(preparedBy);
  const all = [...ofSteps, ...killInSubmit(context)].filter(isTolerated);
  const rankOf = (aim: Aim): number => all.filter(({ step }) => step === aim.step).indexOf(aim);
  return all.toSorted((a, b) => rankOf(a) - rankOf(b));
}
