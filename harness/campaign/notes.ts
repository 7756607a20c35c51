/** The notes of a campaign, in their order: how it was set up, what its runs covered, and what they left untested. */

import { inSimulation, onRealProcesses } from "../check/checkers/instruments.ts";
import { describeExtent } from "../run/metrics/extent.ts";
import type { Prepared } from "../run/prepared.ts";
import type { Run } from "../run/run.ts";
import { isFromOtherEdition } from "../scenario/stored/edition.ts";
import { definedFields, unlessEmpty } from "../text/fields.ts";
import { listed, notTested, withoutLevel } from "../text/notes.ts";
import { askedRole, type Scenario } from "../worlds/scenario.ts";
import type { Campaign, Outcome } from "./campaign.ts";
import { campaignKindOf } from "./kinds.ts";
import { unaskedNotes } from "./requests.ts";

/** Returns the fields `notes`, `guarantee` and `statistics`. An empty field is omitted. */
export function notesOf(
  prepared: Prepared,
  outcome: Outcome,
  requests?: Run["serverRequests"],
): Pick<Campaign, "notes" | "guarantee" | "statistics"> {
  const { scenario, protocol } = prepared;
  const isPass = outcome.invalid === 0 && (outcome.valid > 0 || outcome.runs === 0) && scenario.explicit === undefined;
  const ofKind = campaignKindOf(prepared).notes(prepared, outcome, isPass);
  const undeclared = (isPass && scenario.notesOnPass) || [];
  // A protocol declares its fault model in its definition, so faults outside that model are not a gap in its test.
  const isProtocol = prepared.world.policy.kind === "protocol";
  const statistics = [...(ofKind.statistics ?? []), ...(isProtocol ? undeclared.map(withoutLevel) : [])];
  const notes = [
    outcome.invalid === 0 && earlierVersionNotes(scenario),
    ofKind.first,
    scenario.notes,
    ofKind.onClient,
    protocol.notes,
    trafficNotes(outcome),
    scenario.explicit === undefined && membershipNotes(scenario, outcome),
    isPass && extentNotes(scenario, outcome),
    ofKind.onSearch,
    outcome.notes,
    outcome.coverage && searchGaps(prepared),
    isPass && unaskedNotes(requests, protocol.builtInClient !== undefined),
    isProtocol ? [] : undeclared,
    ofKind.untested,
  ].flatMap((list) => list || []);
  return definedFields({ guarantee: ofKind.guarantee, notes: unlessEmpty(notes), statistics: unlessEmpty(statistics) });
}

/**
 * The warning for a saved failure that comes from another edition and now passes. The variations of a regression get no warning,
 * because each of them would repeat it.
 */
export function earlierVersionWarning(scenario: Scenario): string | undefined {
  if (!isFromOtherEdition(scenario) || scenario.variations !== undefined) return undefined;
  const suite = scenario.recorded?.search?.suite ?? scenario.file;
  return `saved by an earlier version, so its bug may be fixed, or may be out of its plan's reach; if it is fixed, save it again by running ${suite} with --save`;
}

function earlierVersionNotes(scenario: Scenario): string[] {
  const text = earlierVersionWarning(scenario);
  return text === undefined ? [] : [listed("outdated", text)];
}

function extentNotes({ limits, longestOutageUs }: Scenario, { metrics: { extent } }: Outcome): string[] {
  if (extent === undefined) return [];
  if (limits.length === 0 || longestOutageUs !== undefined) return [describeExtent(extent)];
  return [describeExtent(extent), notTested("long outages, which need a scenario or case without `limits`")];
}

/** What the search of a workload cannot try on this system. */
function searchGaps({ scenario, workload, world }: Prepared): readonly string[] {
  const { servers, policy } = scenario;
  const role = askedRole({ servers, policy })!;
  const nodes = servers.filter((server) => server.role === role).length;
  const can = world.policy.usesRealTime ? onRealProcesses : inSimulation;
  return workload.searchGaps?.(scenario.workload.settings, { can, role, nodes }) ?? [];
}

const rejoinNote = notTested(
  "the return of a removed server, because none was added again; `tolerated` tries that with `supports: [membership, rejoin]`",
);

/** A campaign with a violation has no such note, as its runs may have ended before their changes did. */
function membershipNotes({ supports }: Scenario, { valid, invalid, metrics: { membership } }: Outcome): string[] {
  if (membership === undefined || valid === 0 || invalid > 0) return [];
  const { accepted, overlapped, rejoined, refused, open } = membership;
  const others = `${refused} refused, ${open} without a known outcome`;
  const counts =
    accepted === 0
      ? notTested(`membership, because no change was accepted (${others})`)
      : `membership changes: ${accepted} accepted, of which ${overlapped} overlapped a fault; ${others}`;
  return accepted > 0 && rejoined === 0 && !supports?.includes("rejoin") ? [counts, rejoinNote] : [counts];
}

/** If a smaller share of the planned operations starts, the figures describe a much lighter load than the scenario specifies. */
const minStartedShare = 0.7;

/** A failing run may end early, so the figures are reported only if all runs passed. */
function trafficNotes({ runs, valid, operations: { asked, ok, fail, info }, metrics: { traffic } }: Outcome): string[] {
  if (traffic === undefined || traffic.operations === 0 || valid < runs) return [];
  const { p50, p95, max } = traffic.stableLatency;
  const ms = (us = 0): string => `${Math.round(us / 1_000)} ms`;
  const latency = max === undefined ? "" : `; stable latency p50 ${ms(p50)}, p95 ${ms(p95)}, max ${ms(max)}`;
  const figures = `${(traffic.serverMessages / traffic.operations).toFixed(2)} server messages per operation${latency}`;
  const started = ok + fail + info;
  if (started >= asked * minStartedShare) return [figures];
  return [
    `only ${started} of ${asked} operations ran, because each client waits for a response before its next request; add \`clients\`, or delay only the messages between nodes, as in network: { links: { node -> node: 100ms } }`,
    figures,
  ];
}
