/** Confirms a stall before the servers are blamed for it: nothing that seedquake itself has chosen may be its cause. */

import type { Recording } from "../../check/checkers/recording.ts";
import { commonHealth } from "../../sim/model/health.ts";
import type { Plan } from "../../worlds/scenario.ts";
import type { PlayedRecording, Setup, WorldOptions } from "../../worlds/world.ts";
import type { HostedRun } from "./hosted-run.ts";

export type RunOnce = (
  setup: Setup,
  plan: Plan,
  options: WorldOptions,
) => Pick<HostedRun, "doubts"> & { readonly recording: PlayedRecording };

/** How long Linux retransmits before a connection fails. */
const linuxTimeoutUs = 900_000_000;

const recoveredWithLinuxTimeouts = {
  kind: "warning",
  text: "the servers stalled after a TCP connection had timed out within 5 s, and recovered when the run was repeated with Linux's timeouts; to test the short timeout, set `network: { stream-timeout: 5s }`",
} as const;

/** Makes a run, and further ones if it stalls in a way that is in doubt. */
export function confirmStall(runOnce: RunOnce, setup: Setup, plan: Plan, options: WorldOptions): PlayedRecording {
  const first = runOnce(setup, plan, options);
  const { playedPlan, failovers } = first.recording;
  if (playedPlan === undefined) return confirm(runOnce, first, setup, plan, options);
  // The further runs are those that the counterexample would get.
  const confirmed = confirm(runOnce, first, setup, playedPlan, { ...options, director: undefined });
  return { ...confirmed, playedPlan, ...(failovers !== undefined && { failovers }) };
}

function confirm(runOnce: RunOnce, first: ReturnType<RunOnce>, given: Setup, plan: Plan, options: WorldOptions): Recording {
  let setup = given;
  let { recording, doubts } = first;
  // These callbacks have a state, and their runs only plan or explain others.
  if ((options.observer ?? options.step ?? options.survey ?? options.purpose) !== undefined) return recording;
  if (doubts.description && setup.healthy !== undefined) {
    // The description comes from an idle start. What the same operations end in the same time was not ended by a fault.
    const twinOptions = {
      purpose: { kind: "control", atUs: recording.endUs } as const,
      ...(options.beat && { beat: options.beat }),
    };
    const twin = runOnce(setup, { ...plan, faults: [] }, twinOptions).recording.healthy;
    const healthy = twin === undefined ? setup.healthy : commonHealth(setup.healthy, twin);
    if (JSON.stringify(healthy) !== JSON.stringify(setup.healthy)) {
      setup = { ...setup, healthy };
      ({ recording, doubts } = runOnce(setup, plan, options));
    }
  }
  if (!doubts.tcpTimeout || options.hasViolation?.(recording) === true) return recording;
  const lenient = runOnce(
    { ...setup, scenario: { ...setup.scenario, streamTimeoutUs: linuxTimeoutUs } },
    plan,
    options,
  ).recording;
  const hasRecovered = lenient.stop === undefined && lenient.settled?.unanswered.length === 0;
  return hasRecovered ? { ...lenient, remarks: [...(lenient.remarks ?? []), recoveredWithLinuxTimeouts] } : recording;
}
