/** Words the table of standard disruptions and the line on the servers, for all reports. */

import type { Disruption } from "../../../check/servers/disruptions.ts";
import type { Run } from "../../../run/run.ts";
import type { SearchFigures } from "../../../run/servers/metrics/search.ts";
import type { ServerRole } from "../../../sim/servers/roles.ts";
import type { Scenario } from "../../../worlds/scenario.ts";
import { replayCommand } from "../../words/names.ts";
import { count, visible } from "../../words/text.ts";
import { describeLosses, describeResumption } from "./disruption-cells.ts";
import { errorLines, failuresCell, resumptionCell, writesCell } from "./service-cells.ts";

export interface DisruptionRow {
  readonly label: string;
  /** "3.8 s", "3.8 to 7.1 s in 3 runs", "never", "not tested: writes never resumed". */
  readonly resumption: string;
  /** "16 of 27 (1.6 s of writes)", "0 of 44; some reads lack 3". Empty if they were not counted. A service has its failed requests here. */
  readonly lost: string;
  /** A service with a round trip has its lost and repeated writes here. */
  readonly writes?: string;
  /** "bad": writes were lost or missed, or never resumed, or a row of a service has a caveat or exceeds a limit. */
  readonly result: "good" | "bad" | "untested";
  readonly seed?: number;
  /** The command that replays its run. */
  readonly replay?: string;
  /** In the page of a suite: the relative link to the report of its run, if that has failed. */
  readonly link?: string;
  readonly excess?: Excess;
  readonly exceedsWriteLimit?: true;
}

/** It describes the sample of a service's row that exceeds a limit. */
export interface Excess {
  readonly cells: { readonly resumption: boolean; readonly lost: boolean };
  /** It introduces `errors`. */
  readonly title: string;
  readonly errors: readonly string[];
  readonly replay: string;
}

/** Plain data, which pages embed. */
export interface DisruptionTable {
  /** The heading of `lost` is absent if no row has a count. */
  readonly head: { readonly label: string; readonly resumption: string; readonly lost?: string; readonly writes?: string };
  readonly rows: readonly DisruptionRow[];
  /** It says what the times leave out, and explains the marks of some labels. */
  readonly footnote?: string;
  /** It is set if the rows count the requests to an HTTP service. */
  readonly isOfService?: true;
}

type Replayed = Pick<Scenario, "file" | "case" | "strategy"> & Partial<Pick<Scenario, "workload" | "limits" | "roundTrip">>;

/** This workload is for a service that stores nothing, such as a web app. */
const hasNoWrites = ({ workload }: Replayed): boolean => workload?.name === "requests";

/** A pass of a service without a round trip begins with this. */
export const uncheckedWork = "lost work was not checked, only that requests succeed; add `write` and `read` to the scenario";

const startNote = "times exclude container start-up";
const serviceTimesNote = "times exclude computation and container start-up";
const addressNote =
  "recreated means at a new address, unless it is fixed (Docker often reuses the old one, but may not when several containers start together)";
const unreachedNote = "without faults, the requests were not seen to reach this service";
const shortRestNote = "not tested: late outages, because the workload has too few writes";
const marks = { inferred: "*", spared: "†", unreached: "*" } as const;

function hasStartedServer({ name, resumption }: Disruption): boolean {
  const startsNone = ["cut-off", "pause", "stays-down", "replica-stays-down", "switchover"];
  return resumption.kind !== "untested" && !startsNone.includes(name.split(":").at(-1)!);
}

/** Undefined if there are no rows. */
export function disruptionTable(scenario: Replayed, disruptions: readonly Disruption[] = []): DisruptionTable | undefined {
  if (disruptions.length === 0) return undefined;
  if (disruptions[0]!.service !== undefined) return serviceTable(scenario, disruptions);
  const hasLosses = disruptions.some((row) => describeLosses(row) !== undefined);
  const rows = disruptions.map((disruption) => rowOf(scenario, disruption, hasLosses));
  const footnotes = [
    ...(disruptions.some((row) => hasInferredLeader(scenario, row))
      ? [`${marks.inferred} the leader is inferred from the traffic`]
      : []),
    ...(disruptions.some(({ sparesVolume }) => sparesVolume)
      ? [`${marks.spared} not tested: the loss of unsynced writes on the shared volume`]
      : []),
    ...(disruptions.some(({ hasShortRest }) => hasShortRest) ? [shortRestNote] : []),
    ...(disruptions.some(hasStartedServer) ? [startNote] : []),
    ...(hasLosses || hasNoWrites(scenario) ? [] : ["lost writes were not counted"]),
  ];
  return {
    head: {
      label: "disruption",
      resumption: `${hasNoWrites(scenario) ? "responses" : "writes"} resume after`,
      ...(hasLosses && { lost: "acknowledged writes lost" }),
    },
    rows,
    ...(footnotes.length > 0 && { footnote: footnotes.join("; ") }),
  };
}

const isUnreached = ({ unreached }: Disruption): boolean => unreached !== undefined;

function serviceTable(scenario: Replayed, disruptions: readonly Disruption[]): DisruptionTable {
  const rows = disruptions.map((row) => serviceRowOf(scenario, row));
  const hasBadRecreation = disruptions.some(
    ({ name, resumption, caveat, endsSessions }, i) =>
      name.endsWith(":recreate") &&
      (resumption.kind === "never" || (caveat !== undefined && !endsSessions) || rows[i]!.excess !== undefined),
  );
  const footnotes = [
    ...(disruptions.some(isUnreached) ? [`${marks.unreached} ${unreachedNote}`] : []),
    ...(hasBadRecreation ? [addressNote] : []),
    ...(disruptions.some(hasStartedServer) ? [serviceTimesNote] : []),
  ];
  return {
    head: {
      label: "disruption",
      resumption: "requests resume after",
      lost: "failed requests",
      ...(scenario.roundTrip && { writes: "writes lost" }),
    },
    rows,
    ...(footnotes.length > 0 && { footnote: footnotes.join("; ") }),
    isOfService: true,
  };
}

function serviceRowOf(scenario: Replayed, disruption: Disruption): DisruptionRow {
  const { file, strategy, limits = [] } = scenario;
  const time = resumptionCell(disruption, limits);
  const failures = failuresCell(disruption, limits);
  const label = visible(disruption.label) + (isUnreached(disruption) ? marks.unreached : "");
  const plain = { ...rowOf(scenario, disruption, false), label, resumption: time.text, lost: failures.text };
  const writes = scenario.roundTrip && plain.result !== "untested" ? writesCell(disruption, limits) : undefined;
  const row = {
    ...plain,
    ...(writes && { writes: writes.text }),
    ...(writes?.isOverLimit && { result: "bad" as const, exceedsWriteLimit: true as const }),
  };
  const { seed, requests } = time.excess ?? failures.excess ?? {};
  if (requests === undefined) return row;
  const fate = requests.failed === 0 ? "requests were slow, but none failed" : `${count(requests.failed, "request")} failed`;
  const excess = {
    cells: { resumption: time.excess !== undefined, lost: failures.excess !== undefined },
    title: `in "${row.label}" (seed ${seed}), ${fate}`,
    errors: errorLines(requests),
    replay: replayCommand(file, seed, scenario.case, strategy),
  };
  return { ...row, result: "bad", excess };
}

/** Returns the cells of the heading or of a row, in the columns that the table has. */
export function cellsOf({ head }: Pick<DisruptionTable, "head">, row: DisruptionTable["head"]): string[] {
  const counts = (["lost", "writes"] as const).flatMap((column) => (head[column] === undefined ? [] : (row[column] ?? "")));
  return [row.label, row.resumption, ...counts];
}

/** The table of the disruptions that this run has gone through. */
export function disruptionsOfRun(
  scenario: Replayed,
  { search, seed }: Pick<Run, "search" | "seed">,
): DisruptionTable | undefined {
  return disruptionTable(
    scenario,
    search?.disruptions?.filter((row) => row.seed === seed),
  );
}

function hasInferredLeader(scenario: Replayed, { isInferred }: Disruption): boolean {
  return isInferred === true && !hasNoWrites(scenario);
}

/** Without writes nothing leads, so the name of the server replaces the role that was inferred. */
function labelOf(scenario: Replayed, row: Disruption): string {
  const { label, servers, isInferred } = row;
  if (hasInferredLeader(scenario, row)) return `${visible(label)}${marks.inferred}`;
  return visible(isInferred === true ? label.replace(/^\S+/, (role) => servers[0] ?? role) : label);
}

function rowOf(scenario: Replayed, disruption: Disruption, hasLosses: boolean): DisruptionRow {
  const { seed, sparesVolume, resumption, writes, caveat } = disruption;
  const isBad = resumption.kind === "never" || caveat !== undefined || (writes?.lost ?? 0) > 0 || writes?.missed !== undefined;
  const uncounted = hasLosses && resumption.kind !== "untested" ? "not known" : "";
  return {
    label: `${labelOf(scenario, disruption)}${sparesVolume === true ? marks.spared : ""}`,
    resumption: describeResumption(disruption),
    lost: describeLosses(disruption) ?? uncounted,
    result: isBad ? "bad" : resumption.kind === "untested" ? "untested" : "good",
    ...(seed !== undefined && { seed, replay: replayCommand(scenario.file, seed, scenario.case, scenario.strategy) }),
  };
}

/** The label of each role for one server and for several, in the order of the line. */
const roleLabels: Readonly<Record<ServerRole, readonly [string, string]>> = {
  primary: ["primary", "primaries"],
  replica: ["replica", "replicas"],
  peer: ["peer", "peers"],
  detached: ["detached", "detached"],
  proxy: ["proxy", "proxies"],
  none: ["without the data", "without the data"],
};

/** "Redis 7.0.15; primary: db1; replicas: db2, db3; proxy: lb". Undefined if the servers were not asked. */
export function describeServers(search: SearchFigures | undefined): string | undefined {
  const statuses = Object.entries(search?.statuses?.byServer ?? {});
  if (statuses.length === 0) return undefined;
  // A proxy only passes on what another server says.
  const products = statuses.flatMap(([, { role, product, version }]) =>
    role === "proxy" || product === undefined ? [] : `${product}${version === undefined ? "" : ` ${version}`}`,
  );
  const parts = products.length === 0 ? [] : [[...new Set(products)].join(", ")];
  for (const [role, [one, several]] of Object.entries(roleLabels)) {
    const names = statuses.flatMap(([name, status]) => (status.role === role ? name : []));
    if (names.length > 0) parts.push(`${names.length === 1 ? one : several}: ${names.join(", ")}`);
  }
  return visible(parts.join("; "));
}
