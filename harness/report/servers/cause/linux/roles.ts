/** The steps in which servers have reported another role. Nothing else tells a story who led. */

import type { TracedRun } from "../../../../run/run.ts";
import type { RoleChange, RoleLog } from "../../../../sim/servers/roles.ts";
import type { CauseStep } from "../../../cause/step.ts";
import { count } from "../../../words/text.ts";
import { type Period, periodOfDisruption } from "./period.ts";

const maxChanges = 6;

/** `from` is undefined for a server's first report. */
interface Transition {
  readonly from: RoleChange | undefined;
  readonly to: RoleChange;
}

/** A server that stops responding and returns as what it was has not changed its role. */
function transitionsIn({ changes }: RoleLog, untilUs: number): Transition[] {
  const latest = new Map<string, RoleChange>();
  return changes.flatMap((to) => {
    const from = latest.get(to.node);
    if (to.atUs > untilUs || !["primary", "replica", "detached"].includes(to.role ?? "")) return [];
    latest.set(to.node, to);
    return from?.role === to.role && from?.follows === to.follows ? [] : { from, to };
  });
}

function describe({ from, to: { role, follows } }: Transition): string {
  if (role === "primary") return "reports that it has become the primary";
  const attempt = follows === undefined ? "neither leads nor follows" : `is not connected to ${follows}, which it should follow`;
  const now = role === "replica" ? `follows ${follows ?? "another server"}` : attempt;
  return `reports that it ${from?.role === "primary" ? "is no longer the primary, and " : ""}${now}`;
}

/** The change with which the last primary has stepped down, if every server has since said that it is none. */
function lastDemotion({ changes }: RoleLog, transitions: readonly Transition[], untilUs: number): Transition | undefined {
  const latest = new Map(changes.filter(({ atUs }) => atUs <= untilUs).map(({ node, role }) => [node, role]));
  const mayHavePrimary = [...latest.values()].some((role) => role === undefined || role === "primary");
  return mayHavePrimary ? undefined : transitions.findLast(({ from }) => from?.role === "primary");
}

/** The log as if it began with the period. Each server's first role is its last one before that. */
function rolesDuring(roles: RoleLog, period: Period | undefined): RoleLog {
  if (period === undefined) return roles;
  const earlier = roles.changes.filter(({ atUs }) => atUs < period.fromUs);
  const first = new Map(earlier.map((change) => [change.node, change]));
  const during = roles.changes.filter(({ atUs }) => atUs >= period.fromUs && atUs <= period.toUs);
  const atStart = [...first.values()].map((change) => ({ ...change, atUs: period.fromUs - 1 }));
  return { ...roles, changes: [...atStart, ...during] };
}

/** The primary at the beginning, and the latest changes before the violation. Those of primaries come before those of replicas. */
export function roleSteps(run: TracedRun): CauseStep[] {
  const { trace, violation } = run;
  const roles = run.roles && rolesDuring(run.roles, periodOfDisruption(run));
  const transitions = roles === undefined ? [] : transitionsIn(roles, violation!.atUs);
  const first = transitions.filter(({ from }) => from === undefined).map(({ to }) => to);
  if (first.length < 2) return [];
  // A poll is not in the trace, so its step points at the record before it.
  const stepOf = ({ atUs, node }: Pick<RoleChange, "atUs" | "node">, text: string): CauseStep => {
    const n = trace.findLast((record) => record.atUs <= atUs)?.n ?? 0;
    return { n, atUs, who: node, text, changes: [], weight: "fact" };
  };
  const initial = first
    .filter(({ role }) => role === "primary")
    .map((primary) => {
      const replicas = first.filter(({ role, follows }) => role === "replica" && follows === primary.node);
      const names = replicas.map(({ node }) => node).join(", ");
      return stepOf(primary, `reports that it is the primary${names === "" ? "" : `, followed by ${names}`}`);
    });
  const changes = transitions.filter(({ from }) => from !== undefined);
  const importance = ({ from, to }: Transition): number => Number(to.role === "primary" || from!.role === "primary");
  const shown = changes.toSorted((a, b) => importance(a) - importance(b)).slice(-maxChanges);
  const omitted = changes.filter((change) => !shown.includes(change));
  const rest = omitted
    .slice(0, 1)
    .map(({ to }) => stepOf({ atUs: to.atUs, node: "" }, `${count(omitted.length, "more change")} of role from here on`));
  const demotion = lastDemotion(roles!, transitions, violation!.atUs);
  const textOf = (one: Transition): string => `${describe(one)}${one === demotion ? "; no server is the primary any more" : ""}`;
  return [...initial, ...rest, ...changes.filter((one) => shown.includes(one)).map((one) => stepOf(one.to, textOf(one)))];
}
