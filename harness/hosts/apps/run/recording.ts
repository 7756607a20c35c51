/** Adds what the machines and the instruments of an app have recorded to the recording of its run. */

import type { Recording } from "../../../check/checkers/recording.ts";
import { warnOfFailures } from "../../containers/common/client-problems.ts";
import { printing } from "../../machine/printing.ts";
import { withCallers } from "../../nodejs/diagnostics/callers.ts";
import { withRequestLines } from "../../nodejs/diagnostics/request-lines.ts";
import { type TranscriptOptions, withTranscript } from "../../nodejs/diagnostics/transcript.ts";
import { withSenders } from "../../simulated-databases/senders.ts";
import { costsOf } from "../costs.ts";
import type { AppInstruments } from "../instruments/instruments.ts";
import { withServerWords } from "../server-faults.ts";
import type { RunInput } from "./input.ts";
import type { RunParts } from "./parts.ts";
import type { RunPhases } from "./phases.ts";

export function completeRecording(input: RunInput, phases: RunPhases, recording: Recording): Recording {
  const { setup, plan, options, hosting, purpose, hasServers } = input;
  const { parts, healthy } = phases;
  const { app, recovery, activity, instruments, status, states, boots } = parts;
  const { readyAtUs, listeningAtUs, reusableBootUs } = phases.start;
  if (hosting?.hasContainers === true) warnOfFailures(recording);
  for (const { input, outcome } of recording.maintenance ?? []) activity?.onMaintenance(input.f, outcome === "ok");
  const mayEnd = hasServers || setup.workload.runsToEnd === true;
  const program = mayEnd ? app?.ends?.resultOf(plan, recording.firstEffectsUs) : undefined;
  const mustServe = hasServers && program === undefined && recording.skipsWorkload !== true;
  const diagnosis = mustServe && app?.waits === true ? app.readiness.diagnosis : undefined;
  const brokenSetUp = diagnosis?.explain(
    { ...recording, ...(healthy && { healthy }) },
    readyAtUs !== undefined,
    hosting?.secrets.mask,
  );
  const costs = purpose.kind === "measure" && costsOf(parts.marks, setup.scenario.servers.length, recovery.skippedQuietUs);
  if (brokenSetUp !== undefined) printing.onStage(brokenSetUp[0]!);
  return {
    ...recording,
    ...(brokenSetUp && { brokenSetUp }),
    ...(program && { program }),
    ...(healthy && { healthy }),
    ...(costs && { costs }),
    ...(status?.roles && { roles: status.roles.log }),
    ...(states && { serverStates: states.log }),
    ...(listeningAtUs !== undefined && { listeningAtUs }),
    ...(app?.commands && { commands: app.commands.results() }),
    restarts: boots.filter(({ node }, i) => boots.findIndex((boot) => boot.node === node) < i),
    ...(readyAtUs !== undefined && { readyAtUs }),
    ...(reusableBootUs !== undefined && { reusableBootUs }),
    trace: options.trace === true ? explained(input, parts, recording.trace) : [],
    mutationSeen: parts.seenActs(),
    ...(activity && { activity: activity.result(recording.events) }),
    ...(app?.deployment && { migrationWaits: app.deployment.endWaits() }),
    ...(instruments && { jobs: instruments.jobs, readings: readingsOf(instruments) }),
  };
}

/** Whether the run has stalled after a connection timed out sooner than on Linux. See `confirmStall`. */
export function followsShortTimeout({ recovery, status, activity }: RunParts, { stop, settled }: Recording): boolean {
  const lacksResponses = stop === undefined && (settled?.waitingClients.length ?? 0) > 0;
  const hasStalled = recovery.blamed !== undefined || lacksResponses || (stop !== undefined && status?.hasStalled === true);
  return hasStalled && activity?.hasShortenedTimeout === true;
}

/** Adds what stories need to a trace: call stacks, the contents of messages, and the lines that sent them. */
function explained({ setup, hasServers }: RunInput, { app, stacks }: RunParts, trace: Recording["trace"]): Recording["trace"] {
  const withStacks = stacks === undefined ? trace : withServerWords(stacks.resolve(trace));
  const machines = app?.readiness.machines;
  const { clients } = setup.scenario;
  const decoderOf = (node: string) => machines?.get(node)?.process?.node?.decoder;
  const options: TranscriptOptions = {
    keepsContents: (from, to) => !clients.includes(from) && !clients.includes(to),
    decoder: (bytes, from, to) => (decoderOf(from) ?? decoderOf(to))?.(bytes, from, to),
  };
  // Linux servers send each other far more than an app does, and nearly all of it is binary.
  const hasContents = !hasServers || setup.protocol.world?.hasNodeRoles === true;
  return withCallers(withSenders(withRequestLines(withTranscript(withStacks, hasContents ? options : undefined))));
}

function readingsOf({
  snapshots,
  activities,
  firstInterruptionUs,
  background,
}: AppInstruments): NonNullable<Recording["readings"]> {
  const readings = { snapshots, activities: activities.all, firstInterruptionUs };
  if (background === undefined) return readings;
  const { runs, hasEscaped, advancedMs } = background;
  return { ...readings, jobs: { names: runs.map(({ name }) => name), hasEscaped, advancedMs } };
}
