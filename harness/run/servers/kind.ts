/** The functions that programs, apps and Linux servers supply to the path from a seed to its failure. */

import { linearizability } from "../../check/checkers/linearizable.ts";
import type { Recording } from "../../check/checkers/recording.ts";
import { servicesOf } from "../../check/servers/disruptions.ts";
import { directorOf } from "../../planner/servers/reactive/director.ts";
import { isAmong } from "../../sim/model/finding-id.ts";
import { reactiveDriver } from "../../worlds/drivers/reactive.ts";
import { withoutSettleOf } from "../../worlds/outages.ts";
import { endsWhenReady, makesDescription, purposeOf } from "../../worlds/purpose.ts";
import type { Plan } from "../../worlds/scenario.ts";
import type { RegularLink } from "../../worlds/servers/services.ts";
import type { Director } from "../../worlds/servers/stage.ts";
import type { PlayedRecording, Setup, WorldOptions } from "../../worlds/world.ts";
import { checkRepetition, runAgain } from "../failure/forensics.ts";
import { withSingleVersions } from "../failure/single-versions.ts";
import type { Kind } from "../kind.ts";
import type { Prepared } from "../prepared.ts";
import type { Run, TracedRun } from "../run.ts";
import { record, recordToConfirm } from "../simulate.ts";
import { clientFactsOf } from "./client-facts.ts";
import { withoutDistortedRows, withoutOmittedSurges } from "./distorted-rows.ts";
import { disruptionAfterShrinking } from "./failed-disruption.ts";
import { withKeptAddresses } from "./failure/addresses.ts";
import { withDiskModel } from "./failure/disk-model.ts";
import { withFirstStart } from "./failure/first-start.ts";
import { withNearest } from "./failure/nearest.ts";
import { withPatternsWithoutFaults } from "./failure/without-faults.ts";
import { healthyOf, needsDescription } from "./healthy.ts";
import { extendRun, extendTracedRun, observe } from "./results.ts";
import { withRoundTripControl } from "./round-trip.ts";
import { hasSharedBoot } from "./shared-boots.ts";
import { type RecordRun, withSilences, withSurvey } from "./silences.ts";
import { checkDeadlock, checkersOf, review } from "./verdict.ts";

const relatedToFound = [withFirstStart, withKeptAddresses, withPatternsWithoutFaults];
const relatedToShrunk = [withSingleVersions, withDiskModel, ...relatedToFound];

export const servers: Kind<Prepared> = {
  setUp,
  confirm,
  checkers: checkersOf,
  review,
  checkEnd: checkDeadlock,
  observe,
  extendRun,
  extendTracedRun,
  findNondeterminism,
  relatedToFound: (prepared, run) => relatedToFound.reduce((soFar, add) => add(prepared, soFar), run),
  relatedToShrunk: (prepared, run, seeksNearest) =>
    relatedToShrunk.reduce((soFar, add) => add(prepared, soFar), seeksNearest ? withNearest(prepared, run) : run),
  carryOver: (found, shrunk) => ({
    ...shrunk,
    ...(found.writes && { writesAsFound: found.writes }),
    ...disruptionAfterShrinking(found, shrunk),
  }),
};

/** The run of a service is compared with runs that have no faults. */
function confirm(prepared: Prepared, seed: number, recording: PlayedRecording, plan: Plan): PlayedRecording {
  const undistorted = withoutDistortedRows(prepared, seed, withoutOmittedSurges(prepared, recording), recordControl);
  // A worker that has gone silent often loses work too, and one run can confirm both.
  const lasting: RegularLink[] = [];
  const hasSilences = (recording.findings?.silences?.length ?? 0) > 0;
  const recordCalm = hasSilences ? withSurvey(recordControl, lasting, true) : recordControl;
  const compared = withRoundTripControl(prepared, seed, plan, undistorted, recordCalm);
  return withSilences(prepared, seed, compared, recordControl, lasting);
}

/** A control run has the boot of its seed, so it forks the processes that are kept from that. */
const recordControl: RecordRun = (prepared, seed, options) => recordToConfirm(prepared, seed, { ...options, reuses: "boot" });

/** The catalog of commands and the description without faults take runs of their own, which cannot be made inside this one. */
function setUp(prepared: Prepared, plan: Plan, seed: number, given: WorldOptions): { setup: Setup; options: WorldOptions } {
  prepared.commandCatalog?.();
  const table = plan.reactive?.disruptions;
  if (table?.services !== undefined) given.onTableProgress?.({ servicesBySeed: table.runs.map(servicesOf) });
  const purpose = purposeOf(prepared.scenario, given);
  // Each smaller cluster would need a description of its own, which only the end of a full run uses.
  const isCompared =
    given.endsAtAgreement !== true &&
    needsDescription(prepared) &&
    !makesDescription(purpose) &&
    !endsWhenReady(purpose) &&
    given.driver?.isScripted !== true;
  // A system without faults needs no extra time to recover from a long outage, so all plans share its description.
  const described = { ...prepared, scenario: withoutSettleOf(prepared.scenario, plan) };
  const setup = isCompared ? { ...prepared, healthy: healthyOf(described, record) } : prepared;
  // A script chooses the operations itself, so it leaves nothing to the search.
  const search = (given.driver ?? prepared.workload.script) === undefined ? plan.reactive : undefined;
  const options = {
    ...given,
    reuses: given.reuses === "boot" && !hasSharedBoot(prepared, plan, seed) ? undefined : given.reuses,
    ...(search && { driver: reactiveDriver(watched(directorOf(search, clientFactsOf(setup)), given)) }),
    ...(isCompared && { hasViolation: (soFar: Recording) => isNotLinearizable(prepared, soFar) }),
  };
  return { setup, options };
}

function watched(director: Director, { onDirect, onTableProgress }: WorldOptions): Director {
  return (stage, operations) => {
    onDirect?.(stage.findings);
    stage.onRow = (row) => onTableProgress?.({ row });
    return director(stage, operations);
  };
}

/** Other checkers may still change their verdict with a later response. */
function isNotLinearizable({ checkers, scenario }: Prepared, recording: Recording): boolean {
  if (isAmong(scenario.knownFindings ?? [], { check: linearizability })) return false;
  return checkers.some((checker) => checker.name === linearizability && checker.judge(recording).verdict === "invalid");
}

/** A campaign repeats few seeds of Linux servers, so a trace with another digest calls for that check. */
function findNondeterminism(prepared: Prepared, found: Run, traced: TracedRun, isLocal: boolean): Run | undefined {
  if (prepared.world.policy.kind !== "servers" || traced.digest === found.digest) return undefined;
  const first = isLocal ? found : runAgain(prepared, found.seed);
  const checked = checkRepetition(prepared, first, runAgain(prepared, found.seed));
  return checked.violation?.check === "determinism" ? checked : undefined;
}
