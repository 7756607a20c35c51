import { expect, it } from "vitest";
import type { Healthy } from "../../sim/servers/health.ts";
import type { Plan } from "../../worlds/scenario.ts";
import type { PlayedRecording, Setup } from "../../worlds/world.ts";
import { listening } from "./lifetime/abilities.ts";
import { type Blame, noRecovery, type RecoveryResult } from "./lifetime/result.ts";
import { confirmStall, type RunOnce } from "./stalls.ts";

const port = listening(9100);
const withCounts = (counts: Record<string, number>): Healthy => ({
  groups: { n: { size: 3, counts, roles: ["n"] } },
  roles: {},
  startUs: 0,
});
const faults = new Map([["remove", { traits: { changesMembers: true } }]]);
const setup = { healthy: withCounts({ [port.name]: 3 }), scenario: {}, faults } as unknown as Setup;
const plan = { operations: [], faults: [{ fault: "kill" }, { fault: "remove" }], healAtUs: 0, bootSeed: 5 } as unknown as Plan;

/** The run lacks the port whenever that is required. `lackingControl`: the number of the control run that lacks it too. */
function confirmLack(blame: Partial<Blame>, lackingControl?: number) {
  const controls: Parameters<RunOnce>[] = [];
  const runOnce: RunOnce = (...args) => {
    const [{ healthy }, , , { purpose }] = args;
    const trial = (recording: object, recovery: RecoveryResult) => ({
      recording: { endUs: 1, ...recording } as PlayedRecording,
      recovery,
      followsShortTimeout: false,
    });
    if (purpose?.kind === "control")
      return trial({ healthy: controls.push(args) === lackingControl ? withCounts({}) : healthy }, noRecovery);
    if (healthy!.groups["n"]!.counts[port.name] === undefined) return trial({}, noRecovery);
    const blamed = { id: "n1", ability: port, group: "n", isFailing: false, isDoubtful: true, hasOtherPort: false, ...blame };
    return trial({ stop: {} }, { ...noRecovery, away: ["n3"], blamed });
  };
  const { stop } = confirmStall(runOnce, setup as Setup, plan, 1, {});
  return { fails: stop !== undefined, controls };
}

it.each([
  ["no control run lacks it", {}, undefined, true, 2],
  ["the first control run lacks it", {}, 1, false, 1],
  ["the second control run lacks it", {}, 2, false, 2],
  ["another port is open, and the fifth control run lacks it", { hasOtherPort: true }, 5, false, 5],
  ["it is the port for clients", { isDoubtful: false }, 1, true, 0],
])("judges a missing port if %s", (_name, blame, lackingControl, fails, controlCount) => {
  const result = confirmLack(blame, lackingControl);
  expect([result.fails, result.controls.length]).toEqual([fails, controlCount]);
});

it("gives each control run its own seed and date, and the same members", () => {
  const { controls } = confirmLack({});
  expect(new Set([1, ...controls.map(([, , seed]) => seed)]).size).toBe(3);
  expect(new Set([undefined, ...controls.map(([{ scenario }]) => scenario.date?.epochMs)]).size).toBe(3);
  for (const [{ control }, calm] of controls) {
    expect(control?.away).toEqual(["n3"]);
    expect(calm).toMatchObject({ faults: [{ fault: "remove" }], bootSeed: undefined });
  }
});

it.each([
  [undefined, ["4 of 6 requests to n1"]],
  [{ server: "n1", failed: 4, sent: 9 }, []],
])("warns of frequent failures only if the control run has none: %j", (inControl, examples) => {
  const runOnce: RunOnce = ({ control }) => {
    const failures = control?.restarted === undefined ? { server: "n1", failed: 4, sent: 6 } : inControl;
    const recovery = { ...noRecovery, lateRequests: { restarted: ["n1"], failures } };
    return { recording: { endUs: 1, history: [] } as PlayedRecording, recovery, followsShortTimeout: false };
  };
  const { observations = [] } = confirmStall(runOnce, setup, plan, 1, {});
  expect(observations.map(({ example }) => example)).toEqual(examples);
});
