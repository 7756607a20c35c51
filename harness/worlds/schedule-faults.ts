/** Begins and ends the planned faults of a run, at their times or at the moments that they wait for. */

import { type Fault, isCrash, type Params, type PlannedFault, type PlannedMoment, type Traits } from "../faults/fault.ts";
import { selectNodes } from "../faults/target.ts";
import type { NodeId } from "../protocol.ts";
import type { Cluster } from "../sim/index.ts";
import type { StepPass } from "../sim/servers/disk-steps.ts";
import type { FaultItem } from "../text/fault-words.ts";
import { hasRoute } from "../text/route.ts";
import type { Plan } from "./scenario.ts";

/** The faults of a run. */
export class FaultSchedule {
  private readonly kinds: ReadonlyMap<string, Fault>;
  private readonly cluster: Cluster;
  private readonly planned: PlannedFault[] = [];
  /** By id: what undoes each fault that has begun and not ended. */
  private readonly active = new Map<string, () => void>();
  private lastChangeUs = 0;

  constructor(kinds: ReadonlyMap<string, Fault>, cluster: Cluster) {
    this.kinds = kinds;
    this.cluster = cluster;
    cluster.onQuiet = () => this.endForQuiet();
  }

  addAll({ faults, healAtUs }: Plan): void {
    this.cluster.plannedHealUs = healAtUs;
    for (const fault of faults) this.add(fault);
  }

  /** Schedules the begin of a fault, and with `forUs` its end. */
  add(planned: PlannedFault): void {
    const { cluster } = this;
    const { id, atUs, moment, params } = planned;
    const fault = this.faultOf(planned);
    const begin = (step?: StepPass): boolean => this.begin(planned, step);
    this.planned.push(planned);
    fault.prepare?.(cluster, params);
    if (moment === undefined) cluster.at(atUs, begin);
    else if (moment.what === "start") {
      if (moment.delayUs === undefined) begin();
      else cluster.at(moment.delayUs, begin);
    } else if (moment.what === "step") this.awaitStep(planned, moment, begin);
    else {
      // A restart is part of the end of another fault, which must finish first.
      const delayUs = moment.delayUs ?? (moment.what === "restart" ? 0 : undefined);
      const then = delayUs === undefined ? begin : () => cluster.later(delayUs, begin);
      const counts = occurrenceFilter(cluster, id, moment, params);
      const { name: route = "", ...anyName } = moment;
      if (isRoute(moment)) cluster.watch(id, anyName, (node, name) => hasRoute(name, route) && counts(node, name), then);
      else cluster.watch(id, moment, counts, then);
    }
  }

  /** Ends a fault that was added without `forUs`, exactly as `forUs` would have. A crash must have had its effect when it began. */
  endAt(atUs: number, planned: PlannedFault): void {
    const endsByItself = this.countsFromEffect(planned);
    this.cluster.at(atUs, () => (endsByItself ? this.active.get(planned.id)?.() : this.end(planned)));
  }

  /** Whether the fault's `forUs` counts from its effect, and not from its beginning. */
  countsFromEffect(planned: PlannedFault): boolean {
    const fault = this.faultOf(planned);
    return fault.forFrom === "effect" && fault.endsAfterFor?.(this.cluster, planned.params) !== true;
  }

  /** When a fault last began or ended, in µs. Undefined while one is active. A crash ends by itself, and only its node shows when. */
  get calmSinceUs(): number | undefined {
    const isActive = (one: PlannedFault): boolean =>
      this.active.has(one.id) && this.faultOf(one).ordinary !== true && !this.countsFromEffect(one);
    return this.planned.some(isActive) ? undefined : this.lastChangeUs;
  }

  /** Ends the faults that are still active. */
  endAll(): void {
    for (const planned of this.planned) this.end(planned, "");
  }

  /** What the normal network may do goes on, and so does a change of versions or members. */
  private endForQuiet(): void {
    for (const planned of this.planned.filter(({ id }) => this.active.has(id))) {
      const { ordinary, traits = {} } = this.faultOf(planned);
      if (ordinary === true || traits.changesVersion === true || traits.changesMembers === true) continue;
      this.cluster.suppressedFaults++;
      this.end(planned, "");
    }
  }

  private faultOf({ fault: word }: PlannedFault): Fault {
    const fault = this.kinds.get(word);
    if (fault === undefined) throw new Error(`no fault is called "${word}"`);
    return fault;
  }

  /** Returns whether it has begun. */
  private begin(planned: PlannedFault, step?: StepPass): boolean {
    const { cluster } = this;
    const { id, fault: word, forUs, params } = planned;
    const fault = this.faultOf(planned);
    if (cluster.healed) return false;
    if (cluster.isQuiet && fault.ordinary !== true) {
      cluster.suppressedFaults++;
      // A run with two versions is about its upgrades.
      if (fault.traits?.changesVersion === true) cluster.at(cluster.quietUntilUs, () => this.begin(planned));
      return false;
    }
    // Only a trace shows the parameters, and a run has hundreds of faults.
    cluster.faultRecord(id, "begin", word, cluster.isTracing ? (fault.explicit(params) as FaultItem) : word, step);
    this.lastChangeUs = cluster.nowUs;
    this.active.set(id, fault.begin(cluster, id, params, forUs));
    if (fault.lasts === "moment" && fault.traits?.removesNodes !== true) cluster.endPeriod(id);
    if (fault.lasts === "moment") this.active.delete(id);
    else if (forUs !== undefined && !this.countsFromEffect(planned)) cluster.at(cluster.nowUs + forUs, () => this.end(planned));
    return true;
  }

  private end({ id, fault: word }: PlannedFault, what = word): void {
    const undo = this.active.get(id);
    if (undo === undefined) return;
    this.active.delete(id);
    this.lastChangeUs = this.cluster.nowUs;
    undo();
    this.cluster.faultRecord(id, "end", word, what);
  }

  private awaitStep(planned: PlannedFault, moment: PlannedMoment, begin: (step?: StepPass) => boolean): void {
    const { cluster } = this;
    const { id, params } = planned;
    const { traits = {}, pin } = this.faultOf(planned);
    const changesCall = traits.failsCalls !== undefined || traits.stallsSyncs === true;
    const kind = changesCall ? "call" : isCrash(traits) && pin !== undefined ? "crash" : "other";
    const counts = nodesOfMoment(cluster, id, moment, params);
    const { fromUs = 0 } = moment;
    const healAtUs = cluster.plannedHealUs!;
    // What an error or a stall has done shows only later, so it cannot wait for its step until the heal.
    const untilUs = changesCall ? fromUs + Math.ceil(healAtUs / 20) : healAtUs;
    cluster.steps.add({ ...moment, id, fromUs, untilUs, kind, call: affectedCall(traits), counts, begin });
  }
}

/** Whether the moment names HTTP requests by a route with stars, as in "POST /orders/*". */
function isRoute({ what, name = "" }: PlannedMoment): boolean {
  return (what === "send" || what === "receive") && /^[A-Z]+ \/.*\*/.test(name);
}

function affectedCall({ failsCalls, stallsSyncs }: Traits): "sync" | "write" | undefined {
  if (failsCalls === "syncs" || stallsSyncs === true) return "sync";
  return failsCalls === "writes" ? "write" : undefined;
}

/** The plan with only those faults that count from the start of the run, or with only the others. The former are scheduled before the boot. */
export function withStartFaults(plan: Plan, isWanted: boolean): Plan {
  return { ...plan, faults: plan.faults.filter(({ moment }) => (moment?.what === "start") === isWanted) };
}

/** Decides for each occurrence of the moment, in order, whether it counts towards `nth`. */
function occurrenceFilter(
  cluster: Cluster,
  id: string,
  moment: PlannedMoment,
  params: Params,
): (node: NodeId, name: string) => boolean {
  const { what, quietUs, fromUs } = moment;
  const isAtNode = nodesOfMoment(cluster, id, moment, params);
  const isMeant = fromUs === undefined ? isAtNode : (node: NodeId) => cluster.nowUs >= fromUs && isAtNode(node);
  // What an app sends to its database while it starts, such as migrations, does not count.
  const counts =
    what === "sql" || what === "command" ? (node: NodeId) => cluster.operations.length > 0 && isMeant(node) : isMeant;
  if (quietUs === undefined) return counts;
  const lastUs = new Map<string, number>();
  return (node, name) => {
    if (!counts(node)) return false;
    const key = `${node} ${name}`;
    const previousUs = lastUs.get(key) ?? Number.NEGATIVE_INFINITY;
    lastUs.set(key, cluster.nowUs);
    return cluster.nowUs - previousUs >= quietUs;
  };
}

/** At which nodes the moment may happen: see PlannedMoment. */
function nodesOfMoment(
  cluster: Cluster,
  id: string,
  { place, what, name = "", by }: PlannedMoment,
  params: Params,
): (node: NodeId) => boolean {
  if (by !== undefined) return nodesCalled(cluster, by);
  // A statement runs at the database, whereas the fault may strike the node that sent it.
  if (what === "sql" || what === "command") return () => true;
  // Likewise, an effect is recorded by its stub.
  if (what === "fact" && cluster.stubs.effects.has(name)) return () => true;
  const { nodes, select } = params;
  if (place !== "when" && Array.isArray(nodes)) return (node) => nodes.includes(node);
  if (place !== "when" && typeof select === "string") return (node) => selectNodes(cluster, id, select).includes(node);
  return () => true;
}

/** `name` is that of a node, a role or a selector. Asked at most events of a run, so what cannot change is looked up once. */
function nodesCalled(cluster: Cluster, name: string): (node: NodeId) => boolean {
  const fixed = [...cluster.servers, ...cluster.clients].filter((node) => node === name || cluster.role(node) === name);
  if (cluster.hasSelector(name)) return (node) => fixed.includes(node) || node === cluster.select(name);
  const [only] = fixed;
  return fixed.length === 1 ? (node) => node === only : (node) => fixed.includes(node);
}
