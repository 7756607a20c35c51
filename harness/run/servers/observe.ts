/** The one start in which `init` sees which servers respond, and whether another takes over from their leader. */

import { failoversIn } from "../../check/servers/failovers.ts";
import { Census } from "../../planner/common/census.ts";
import type { Replication } from "../../planner/common/context.ts";
import { hasCopy, type PortScan } from "../../sim/servers/port-scan.ts";
import type { RoleLog } from "../../sim/servers/roles.ts";
import type { FoundApi, Reach, Reply, TriedUrl } from "../../sim/servers/url-scan.ts";
import type { Experiment, Purpose } from "../../worlds/purpose.ts";
import type { Scenario } from "../../worlds/scenario.ts";
import type { Prepared } from "../prepared.ts";
import { record } from "../simulate.ts";
import { abandonable } from "../stoppable.ts";
import { measuredSeed } from "./healthy.ts";
import { groupsOf, measureFailover } from "./replication.ts";

export interface ObserveTask {
  readonly kind: "observe";
  readonly scenario: Scenario;
  /** At this time, in ms since 1970, it ends with what it has seen. */
  readonly untilMs: number;
  /** For an HTTP service, these are tried instead of the ports. */
  readonly urls?: readonly TriedUrl[] | undefined;
}

export interface Observation {
  /** The latest look. Empty if there was none. */
  readonly scan: PortScan;
  /** These are the latest replies to the task's `urls`. */
  readonly replies?: readonly Reply[];
  readonly api?: FoundApi | undefined;
  readonly reach?: readonly Reach[];
  readonly isReady: boolean;
  /** Whether writes went on without the leader. Undefined if that was not tried to the end. */
  readonly hasTakeover?: boolean | undefined;
  /** Why the system does not work, and the last lines of its servers. */
  readonly problem?: readonly string[] | undefined;
  readonly isLate: boolean;
}

/** The clock is read after this many events. */
const eventsPerCheck = 64;

/** Writes may also go on because clients use an unrelated server, so the roles must confirm it where servers report them. */
export function showsTakeover({ leaders, leaderOutageUs, isReplicated }: Replication, roles: RoleLog | undefined): boolean {
  if (leaderOutageUs === undefined) return false;
  return leaders === "asked" ? roles !== undefined && failoversIn(roles).length > 0 : isReplicated;
}

export function observe(prepared: Prepared, isLate: () => boolean, urls?: readonly TriedUrl[]): Observation {
  let seen: Pick<Observation, "api" | "reach" | "scan" | "replies" | "isReady"> = { scan: {}, isReady: false };
  const onPortScan = (scan: PortScan, isReady: boolean): void => {
    seen = { scan, isReady };
  };
  const onReplies = (replies: readonly Reply[], isReady: boolean): void => {
    seen = { ...seen, scan: {}, replies, isReady };
  };
  const onApi = (api: FoundApi): void => {
    seen = { ...seen, api };
  };
  const onReach = (reach: readonly Reach[]): void => {
    seen = { ...seen, reach };
  };
  const plan = { operations: [], faults: [], healAtUs: 0 };
  const census = new Census();
  let replication: Replication | undefined;
  const experiment: Experiment = (stage, healthy) => {
    const copies = Object.values(seen.scan).filter(({ ports }) => ports.some(hasCopy));
    if (copies.length !== 1) replication = measureFailover(prepared, plan, stage, groupsOf(prepared, healthy), census.counts());
  };
  let events = 0;
  const purpose: Purpose =
    urls === undefined
      ? { kind: "measure", describes: true, experiment, onPortScan }
      : { kind: "start", urlScan: { urls, onReplies, onApi, onReach } };
  const recording = abandonable(
    () => ++events % eventsPerCheck === 0 && isLate(),
    () => record(prepared, measuredSeed, { plan, purpose, observer: census.begin() }),
  );
  if (recording === undefined) return { ...seen, isLate: true };
  const { brokenSetUp, stop, roles } = recording;
  const problem = brokenSetUp ?? (stop && [stop.sentence]);
  return { ...seen, hasTakeover: replication && showsTakeover(replication, roles), problem, isLate: false };
}
