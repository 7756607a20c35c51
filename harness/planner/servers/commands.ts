/**
 * Chooses the test commands of a run, and their times. Most commands take a few milliseconds, so at random times they would meet neither
 * each other nor a fault. They therefore start in bursts, each just before a fault.
 */

import { atBegin } from "../../faults/crash.ts";
import { isCrash, type PlannedFault } from "../../faults/fault.ts";
import { isDriver, isPlanned, type TestCommand } from "../../sim/servers/commands.ts";
import type { CommandOperation, CommandSettings } from "../../workloads/servers/commands.ts";
import type { PlannedOperation } from "../../workloads/workload.ts";
import type { Plan } from "../../worlds/scenario.ts";
import { Chance } from "../common/chance.ts";
import type { PlanContext } from "../common/context.ts";
import { itemOf, withFaults, withoutTolerated } from "../common/groups.ts";
import { turnOf } from "./rotation.ts";

export interface CommandContext extends Pick<PlanContext, "scenario" | "traits"> {
  readonly commands: readonly TestCommand[];
  /** How long some of the commands took in a dry run, in µs. */
  readonly durationsUs: Readonly<Record<string, number>>;
}

/** A crash of a node kills all commands that run there, so it gets at most one for so many drivers. */
const driversPerCrash = [2, 4, 8];
/** The guesses for how many steps on disk a burst takes. */
const stepCounts = [4, 16, 64];
/** The guesses for the duration of a command, without a dry run. */
const usualDurationsUs = [1_000, 5_000, 25_000, 125_000];

const isSingleton = ({ kind }: TestCommand): boolean => kind === "singleton_driver";

/** Replaces the operations of a plan. Their number is the stated one, since each costs a process. */
export function planCommands(context: CommandContext, plan: Plan, seed: number): Plan {
  const chance = new Chance("commands", seed);
  const chosen = chooseCommands(context, seed, chance);
  const drivers = chosen.filter(isDriver);
  const crashes = chance.shuffled(crashesOfHosts(context, plan, drivers));
  const kept = crashes.slice(0, Math.ceil(drivers.length / chance.pick(driversPerCrash)));
  const faults = [...plan.faults.filter((one) => !crashes.includes(one)), ...kept.map((one) => atEarlyStep(one, chance))];
  const operations = schedule(context, { ...plan, faults }, chosen, chance).sort((a, b) => a.atUs - b.atUs);
  const planned = { ...plan, operations: operations.map((one, i) => ({ id: `o${i + 1}`, ...one })) };
  return withFaults(planned, [...faults, ...lastCrash(context, planned, crashes.slice(kept.length), chance)]);
}

/** For a dry run: each command of a plan once, and apart from the others, so that its duration is its own. */
export function withEachCommandOnce(plan: Plan): Plan {
  const distinct = [...new Map(plan.operations.map((one) => [one.op["command"], one])).values()];
  return { ...plan, operations: distinct.map((one, i) => ({ ...one, atUs: Math.floor((i * plan.healAtUs) / distinct.length) })) };
}

/** What may run together: within one template, each singleton or all other drivers, with the `anytime` commands. */
function setsOf(commands: readonly TestCommand[]): TestCommand[][] {
  return [...new Set(commands.map(({ template }) => template))].flatMap((template) => {
    const own = commands.filter((one) => one.template === template);
    const repeated = own.filter((one) => !isSingleton(one));
    const sets = own.filter(isSingleton).map((singleton) => [singleton, ...own.filter((one) => !isDriver(one))]);
    return sets.length === 0 || repeated.some(isDriver) ? [repeated, ...sets] : sets;
  });
}

/** A driver comes first. */
function chooseCommands({ scenario, commands }: CommandContext, seed: number, chance: Chance): TestCommand[] {
  const sets = setsOf(commands.filter(isPlanned));
  if (sets.length === 0) return [];
  // Each round has another order. Otherwise a set could always get the same few profiles, which also take turns.
  const round = Math.floor(Math.abs(seed - 1) / sets.length);
  const all = turnOf(new Chance("templates", round).shuffled(sets), seed).name;
  const drivers = all.filter(isDriver);
  // One driver may undo what another needs, so some runs leave some out. Dry runs, which have negative seeds, should see all.
  const isSwarm = seed > 0 && drivers.length > 2 && chance.odds(35);
  const kept = isSwarm ? chance.some(drivers, chance.between(2, drivers.length - 1)) : drivers;
  const repeated = all.filter((one) => !isSingleton(one) && (!isDriver(one) || kept.includes(one)));
  const chosen = kept.length === 0 ? [] : [chance.pick(kept)];
  const { operations } = scenario.workload.settings as CommandSettings;
  while (repeated.length > 0 && chosen.length < operations) chosen.push(chance.pick(repeated));
  return chosen;
}

/** The crashes of `tolerated` that would kill drivers. The faults that the scenario lists itself stay as they are. */
function crashesOfHosts({ scenario, traits }: CommandContext, plan: Plan, drivers: readonly TestCommand[]): PlannedFault[] {
  const hosts = drivers.map(({ node }) => node);
  const listed = new Set(withoutTolerated(scenario, plan).faults);
  const strikesHost = ({ params: { nodes } }: PlannedFault): boolean =>
    Array.isArray(nodes) && nodes.some((node) => hosts.includes(node));
  return plan.faults.filter((one) => isCrash(traits(one.fault)) && strikesHost(one) && !listed.has(one));
}

/** A crash that waits for a rare step on disk lets hundreds pass, and a few commands may not have so many. So most simply count steps. */
function atEarlyStep(crash: PlannedFault, chance: Chance): PlannedFault {
  if (crash.moment?.what !== "step" || chance.odds(30)) return crash;
  const { name: _, ...anyStep } = crash.moment;
  return { ...crash, moment: { ...anyStep, nth: chance.between(1, chance.pick(stepCounts)) } };
}

/** One of the crashes that are left over, after the last command. Nothing then overwrites what it has lost. */
function lastCrash(
  context: CommandContext,
  { operations, healAtUs }: Plan,
  spare: readonly PlannedFault[],
  chance: Chance,
): PlannedFault[] {
  const crash = spare.find(({ fault }) => fault === "power-cut");
  if (crash === undefined) return [];
  const { atUs: startUs, op } = operations.at(-1)!;
  const atUs =
    startUs + durationOf(context, String(op["command"]), chance) * chance.between(1, 2 * context.scenario.clients.length);
  const { moment: _, ...timed } = crash;
  return atUs < healAtUs ? [{ ...timed, atUs, params: atBegin(crash.params) ?? crash.params }] : [];
}

function schedule(
  context: CommandContext,
  plan: Plan,
  chosen: readonly TestCommand[],
  chance: Chance,
): Omit<PlannedOperation, "id">[] {
  const { scenario, commands } = context;
  const operations: Omit<PlannedOperation, "id">[] = [];
  // A strategy also adds faults that only vary the latency.
  const stated = plan.faults.filter(({ id }) => scenario.faults.some((item) => item.id === itemOf(id)));
  let targets: PlannedFault[] = [];
  let { clients } = scenario;
  while (operations.length < chosen.length) {
    const burst = chosen.slice(operations.length, operations.length + chance.between(1, 2 * clients.length));
    if (targets.length === 0) targets = chance.shuffled(stated);
    const durationUs = durationOf(context, burst[0]!.name, chance);
    // Some bursts are left alone, so that there is finished work for a fault to destroy.
    const target = operations.length === 0 || chance.odds(75) ? targets.pop() : undefined;
    const latestUs = Math.max(0, plan.healAtUs - durationUs);
    // Commands that share a processor, or wait for each other, take longer.
    const busyUs = durationUs * chance.pick([1, burst.length]);
    const startUs = target === undefined ? chance.between(0, latestUs) : startNear(context, target, busyUs, chance);
    const spreadUs = chance.pick([0, durationUs]);
    for (const [i, command] of burst.entries()) {
      const op: CommandOperation = { f: "run", command: command.name, random: `r${chance.between(0, 999_999_999)}` };
      if (commands.filter(({ name }) => name === command.name).length > 1) op.node = command.node;
      const atUs = startUs + (i === 0 ? 0 : chance.between(0, spreadUs));
      const lastUs = i === 0 ? latestUs : Math.max(0, plan.healAtUs - 1);
      // An `anytime` command may never end, so all of them share one client.
      const client = isDriver(command) || !isDriver(chosen[0]!) ? clients[operations.length % clients.length]! : clients.at(-1)!;
      operations.push({ client, atUs: Math.min(Math.max(0, atUs), lastUs), op });
      // A singleton may keep its client busy for the whole run.
      if (isSingleton(command) && clients.length > 1) clients = clients.slice(1);
    }
  }
  return operations;
}

function durationOf({ durationsUs }: CommandContext, name: string, chance: Chance): number {
  const known = Object.values(durationsUs);
  return durationsUs[name] ?? chance.pick(known.length > 0 ? known : usualDurationsUs);
}

/** A time at which a command must start to be under way when the fault begins, or while it lasts. */
function startNear(
  { traits }: CommandContext,
  { fault, atUs, forUs = 0, moment }: PlannedFault,
  durationUs: number,
  chance: Chance,
): number {
  const beginUs = moment?.fromUs ?? atUs;
  if (moment !== undefined) return beginUs;
  const isInside = !isCrash(traits(fault)) && (beginUs === 0 || chance.odds(50));
  return isInside ? beginUs + chance.between(0, forUs) : beginUs - chance.between(0, durationUs);
}
