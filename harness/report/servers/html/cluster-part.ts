/** Who led a cluster of Linux servers, who responded to its clients, and who was down, for the page of a run. */

import { evidenceOf } from "../../../run/evidence.ts";
import type { HolderPeriod } from "../../../run/metrics/holders.ts";
import type { TracedRun } from "../../../run/run.ts";
import type { TraceRecord } from "../../../sim/model/trace.ts";
import type { RoleLog } from "../../../sim/servers/roles.ts";
import type { ServerState, StateChange } from "../../../sim/servers/server-states.ts";
import type { NodePeriod, PageCluster } from "../../html/model.ts";
import type { Words } from "../../reporter.ts";
import { operationWords } from "../../words/operations.ts";
import { cut } from "../../words/text.ts";
import { stateLabels } from "../words/strips.ts";

const max = { label: 60, responses: 2_000 } as const;
/** The selectors that guess the leader: that of Linux servers, and that of membership changes. */
const guesses = ["likely-leader", "likely leader"];
const leaderName = /leader|primary|master/i;

const isData = (record: TraceRecord): boolean => !("tcp" in record) || record.tcp === "data";

function periodsIn(wanted: ServerState, log: readonly StateChange[], node: string, endUs: number): NodePeriod[] {
  const own = log.filter((change) => change.node === node);
  return own.flatMap(({ state, atUs }, i) => {
    if (state !== wanted) return [];
    return { node, fromUs: atUs, toUs: own[i + 1]?.atUs ?? Math.max(atUs, endUs), label: stateLabels[state] };
  });
}

/** The trace decides only in a world that records no states. It does not show when a container of a pod is back. */
function downPeriods({ trace, states, serverStates }: TracedRun, node: string, endUs: number): NodePeriod[] {
  if (serverStates !== undefined) return periodsIn("down", serverStates, node, endUs);
  const changes = [
    ...trace.filter((one) => one.node === node && one.kind === "crash").map(({ n }) => ({ n, isUp: false })),
    ...states.flatMap((one) =>
      one.node === node && "process" in one.changed ? { n: one.n, isUp: one.changed["process"] === "up" } : [],
    ),
  ].sort((a, b) => a.n - b.n);
  const timeOf = ({ n }: { n: number }): number => trace[n - 1]?.atUs ?? 0;
  return changes.flatMap((change, i) => {
    if (change.isUp || changes[i - 1]?.isUp !== true) return [];
    const back = changes.slice(i).find(({ isUp }) => isUp);
    return { node, fromUs: timeOf(change), toUs: back === undefined ? endUs : timeOf(back), label: "down" };
  });
}

/** Several may overlap, as when a deposed primary does not know it yet. One that stops responding leads only from when it says so again. */
function reportedLeaders({ changes }: RoleLog, endUs: number): NodePeriod[] {
  const periods = [...Map.groupBy(changes, ({ node }) => node).values()].flatMap((own) =>
    own.flatMap(({ node, role, atUs }, i) => {
      if (role !== "primary" || own[i - 1]?.role === "primary") return [];
      const end = own.slice(i).find((later) => later.role !== "primary");
      return { node, fromUs: atUs, toUs: end?.atUs ?? Math.max(atUs, endUs), label: "primary" };
    }),
  );
  return periods.sort((a, b) => a.fromUs - b.fromUs);
}

const noLeaders: Pick<PageCluster, "source" | "leaders"> = { source: "service", leaders: [] };

/** From the best evidence that the run has. Traffic is none: a replica that serves reads may send more than its primary. */
function leadersOf({ roles }: TracedRun, held: readonly HolderPeriod[], endUs: number): Pick<PageCluster, "source" | "leaders"> {
  if (roles !== undefined) return { source: "roles", leaders: reportedLeaders(roles, endUs) };
  const declared = held.filter(({ selector }) => !guesses.includes(selector) && leaderName.test(selector));
  const leaders = declared.map(({ selector, ...period }) => ({ ...period, label: selector }));
  return { source: leaders.length > 0 ? "facts" : "none", leaders };
}

/** The selectors that a page shows beside its cluster. Who led is left to that, so that the two cannot disagree. */
export function withoutLeaders(held: readonly HolderPeriod[]): HolderPeriod[] {
  return held.filter(({ selector }) => !leaderName.test(selector));
}

/** The successful operations whose client got data from only one server. Of too many, those of the violation and the last ones. */
function responsesOf(run: TracedRun, words: Words): PageCluster["responses"] {
  const operations = operationWords(run, words);
  const named = new Set(run.violation && evidenceOf(run.violation, run).operations.map(({ id }) => id));
  const senders = new Map<string, Set<string>>();
  const responses: PageCluster["responses"][number][] = [];
  for (const record of run.trace) {
    if (record.kind === "invoke") senders.set(record.node, new Set());
    if (record.kind === "deliver" && isData(record)) senders.get(record.node)?.add(record.from);
    if (record.kind !== "return" || record.outcome !== "ok") continue;
    const cause = run.trace[record.cause - 1];
    const [only, ...others] = senders.get(record.node) ?? [];
    const node = cause?.kind === "deliver" && isData(cause) ? cause.from : others.length === 0 ? only : undefined;
    if (node === undefined) continue;
    const label = cut(`${record.node}: ${operations.asked(record.op)} ${operations.outcome(record)}`, max.label);
    responses.push({ node, atUs: record.atUs, label, ...(named.has(record.op) && { isNamed: true }) });
  }
  return responses.filter(({ isNamed }, i) => isNamed === true || i >= responses.length - max.responses);
}

/** `held`: whom the selectors have selected. */
export function clusterPart(
  run: TracedRun,
  servers: readonly string[],
  held: readonly HolderPeriod[],
  words: Words,
  isOfService = false,
): PageCluster {
  const endUs = run.trace.at(-1)?.atUs ?? run.virtualUs;
  const down = servers.flatMap((node) => downPeriods(run, node, endUs));
  const { source, leaders } = isOfService ? noLeaders : leadersOf(run, held, endUs);
  // A primary that restarts between two polls never reports a change, but a fact ends with its process.
  const running = leaders.flatMap((period) => whileUp(period, down).slice(0, source === "roles" ? undefined : 1));
  const unready = servers.flatMap((node) => periodsIn("unready", run.serverStates ?? [], node, endUs));
  return { servers, source, leaders: running, down, unready, responses: responsesOf(run, words) };
}

/** The parts of a period that remain between the times at which its server was down. */
function whileUp(period: NodePeriod, down: readonly NodePeriod[]): NodePeriod[] {
  const gaps = down.filter(({ node, fromUs, toUs }) => node === period.node && toUs > period.fromUs && fromUs < period.toUs);
  const starts = [period.fromUs, ...gaps.map(({ toUs }) => toUs)];
  const parts = starts.map((fromUs, i) => ({ ...period, fromUs, toUs: gaps[i]?.fromUs ?? period.toUs }));
  return parts.filter(({ fromUs, toUs }) => fromUs < toUs);
}
