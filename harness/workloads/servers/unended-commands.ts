/**
 * Judges the test commands that still ran at the end of a run. Some are meant to run forever, so each is compared with itself: one that
 * ends without faults must end after the heal too.
 */

import type { Finding } from "../../check/checkers/checker.ts";
import type { Recording } from "../../check/checkers/recording.ts";
import type { Reruns } from "../../check/checkers/reruns.ts";
import { isFinalRequest } from "../../check/final-requests.ts";
import { assertionsCheck } from "../../sim/servers/assertions.ts";
import { isDriver, type UnendedCommand } from "../../sim/servers/commands.ts";

/** What a command does when it runs alone and without faults. */
type Habit = "ends" | "waits" | "goes on";

const isFinal = ({ kind }: UnendedCommand): boolean => kind === "eventually" || kind === "finally";

/** The planned commands that still ran when the final one was due. */
const unendedIn = ({ commands }: Recording): readonly UnendedCommand[] => commands?.unended.filter((one) => !isFinal(one)) ?? [];

/** The names of the planned commands that have completed. */
function completedIn({ history }: Recording): unknown[] {
  return history.flatMap(({ id, input, outcome }) => (outcome === "ok" && !isFinalRequest({ id }) ? [input["command"]] : []));
}

function habitOf({ name }: UnendedCommand, reruns: Reruns): Habit {
  return reruns.keep(`the habit of ${name}`, () => {
    const alone = reruns.commandsAgain!({ only: { f: "run", command: name } });
    if (completedIn(alone).includes(name)) return "ends";
    return unendedIn(alone).some(({ isWaiting }) => isWaiting) ? "waits" : "goes on";
  });
}

/** A command that is still at work may take long for some of its random numbers, with or without faults. */
function isDueToFaults({ name }: UnendedCommand, reruns: Reruns): boolean {
  const calm = reruns.commandsAgain!({ hasFaults: false });
  return completedIn(calm).includes(name) && !unendedIn(calm).some((one) => one.name === name);
}

function timeoutOf({ node, name }: UnendedCommand, sentence: string, atUs: number): Finding {
  const what = { check: assertionsCheck, code: "command-timeout", data: { node, cause: name } };
  return { verdict: "invalid", violation: { family: "invariant", ...what, sentence, atUs } };
}

/** Undefined if there is nothing to object to. */
export function judgeUnended(recording: Recording, reruns: Reruns): Finding | undefined {
  const final = recording.commands?.unended.find(isFinal);
  return judgePlanned(recording, reruns) ?? (final && judgeFinal(final, recording, reruns));
}

/** The final command hangs after a driver was killed. The kill is not the cause if a driver that otherwise never waits was stuck before it. */
function judgeFinal(final: UnendedCommand, recording: Recording, reruns: Reruns): Finding {
  const { timeout } = reruns.settings as { readonly timeout: string };
  const hang = `the command ${final.name} on ${final.node} has not ended after ${timeout} without faults`;
  const isStuck = (one: UnendedCommand): boolean => isDriver(one) && one.isWaiting && habitOf(one, reruns) === "goes on";
  let stuck = unendedIn(recording).find(isStuck);
  if (stuck?.isOverdue === false) stuck = unendedIn(reruns.commandsAgain!({ hasFaults: true })).find(isStuck);
  if (stuck !== undefined)
    return timeoutOf(final, `${hang}, and the driver ${stuck.name} had stopped getting responses before it`, recording.endUs);
  const advice = "either a server hangs, or the driver has left something behind that the command waits for";
  return { verdict: "unknown", sentence: `${hang}, but seedquake had killed a driver before it; ${advice}`, code: "cannot-host" };
}

function judgePlanned(recording: Recording, reruns: Reruns): Finding | undefined {
  const suspects = unendedIn(recording).filter((one) => habitOf(one, reruns) !== "goes on");
  if (suspects.length === 0) return undefined;
  const whole = suspects[0]!.isOverdue ? recording : reruns.commandsAgain!({ hasFaults: true });
  const overdue = unendedIn(whole);
  const { timeout } = reruns.settings as { readonly timeout: string };
  const describe = ({ name, node, isWaiting }: UnendedCommand): string =>
    `the command ${name} on ${node} has not ended within ${timeout} after the faults ended${isWaiting ? ", and still waits for a response" : ""}`;
  const stuck = overdue.find((one) => habitOf(one, reruns) === "ends" && (one.isWaiting || isDueToFaults(one, reruns)));
  if (stuck !== undefined) {
    const sentence = `${describe(stuck)}; it ends when it runs alone in a healthy system`;
    return timeoutOf(stuck, sentence, recording.endUs);
  }
  const drivers = overdue.filter(isDriver);
  const driverNames = whole.commands!.catalog.commands.filter(isDriver).map(({ name }): unknown => name);
  if (drivers.length === 0 || completedIn(whole).some((name) => driverNames.includes(name))) return undefined;
  if (!drivers.every((one) => one.isWaiting && habitOf(one, reruns) === "waits")) return undefined;
  const sentence = `${describe(drivers[0]!)}, and no driver has made progress; either a server hangs, or the workload needs a longer \`timeout\``;
  return { verdict: "unknown", sentence, code: "cannot-host" };
}
