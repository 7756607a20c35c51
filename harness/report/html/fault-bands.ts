/** Faults as bands over time, from a run's trace or from a nemesis's lines. */

import { faults } from "../../faults/index.ts";
import type { TracedRun } from "../../run/run.ts";
import type { TraceRecord } from "../../sim/model/trace.ts";
import { endOfStop } from "../cause/faults/crash.ts";
import { isHiddenId, withRoundedShares } from "../cause/unnamed.ts";
import { visible } from "../words/text.ts";
import type { FaultBand } from "./model.ts";

/** More links than this are not named. */
const maxLinks = 6;

type FaultRecord = Extract<TraceRecord, { kind: "fault" }>;

export function faultBands(run: TracedRun): FaultBand[] {
  const { trace, plan, effects, virtualUs } = run;
  const healUs = trace.find(({ kind }) => kind === "heal")?.atUs ?? virtualUs;
  const recordsByFault = new Map<string, TraceRecord[]>(plan.faults.map(({ id }) => [id, []]));
  for (const record of trace) if ("by" in record) for (const id of [record.by ?? []].flat()) recordsByFault.get(id)?.push(record);
  const begun = new Map<string, FaultRecord>();
  const bands: FaultBand[] = [];
  const band = ({ id, atUs, what, fault: word }: FaultRecord, toUs: number): void => {
    const count = effects[id];
    const planned = plan.faults.find((fault) => fault.id === id)?.fault;
    const own = recordsByFault.get(id) ?? [];
    const where = whereOf(own);
    const span = spanOf(run, own) ?? { fromUs: atUs, toUs };
    const doc = faults.find(({ word }) => word === planned)?.doc;
    bands.push({
      id,
      ...(isHiddenId(run, id) && { isUnnamed: true, word }),
      what: visible(withRoundedShares(what)),
      ...(doc === undefined ? {} : { means: doc }),
      ...(where === undefined ? {} : { where }),
      ...span,
      ...(count === undefined ? {} : { effects: count }),
      ...(planned === "bias" && { isBias: true }),
    });
  };
  for (const record of trace) {
    if (record.kind !== "fault") continue;
    const begin = begun.get(record.id);
    if (record.phase === "begin") begun.set(record.id, record);
    else if (begin !== undefined) {
      band(begin, record.atUs);
      begun.delete(record.id);
    }
  }
  for (const begin of begun.values()) band(begin, endOf(begin, run, healUs));
  return bands.sort((a, b) => a.fromUs - b.fromUs || (a.id < b.id ? -1 : 1));
}

/** A lasting fault ends with the heal; a momentary fault has only a start. */
function endOf(begin: FaultRecord, run: TracedRun, healUs: number): number {
  const lasts = run.plan.faults.find((fault) => fault.id === begin.id)?.forUs !== undefined;
  return lasts ? Math.max(begin.atUs, healUs) : begin.atUs;
}

/** A crash or a delay may wait long for its trigger. It lasts from its first effect until its nodes or threads go on. */
function spanOf(
  { trace, virtualUs }: TracedRun,
  effects: readonly TraceRecord[],
): Pick<FaultBand, "fromUs" | "toUs"> | undefined {
  let toUs = -1;
  for (const record of effects) {
    if (record.kind === "delay") toUs = Math.max(toUs, record.atUs + record.forUs);
    // A node that dies of a disk error does not end the fault behind that.
    if (record.kind === "crash" && record.why === undefined) toUs = Math.max(toUs, endOfStop(trace, record)?.atUs ?? virtualUs);
  }
  return toUs < 0 ? undefined : { fromUs: effects[0]!.atUs, toUs };
}

/** The affected nodes or links. A fault that targets a leader does not itself name the node. */
function whereOf(effects: readonly TraceRecord[]): string | undefined {
  // A crash may also reset the connections of other nodes.
  const crashes = effects.filter(({ kind }) => kind === "crash");
  const atNodes = crashes.length > 0 ? crashes : effects.filter(({ kind }) => kind !== "send" && kind !== "disconnect");
  const nodes = atNodes.map(({ node }) => node);
  if (nodes.length > 0) return [...new Set(nodes)].sort().join(", ");
  const links = new Map<string, readonly [string, string]>();
  for (const record of effects) if (record.kind === "send") links.set(`${record.node} -> ${record.to}`, [record.node, record.to]);
  const [first, ...rest] = links.values();
  if (first === undefined) return undefined;
  const common = first.filter((node) => rest.every((link) => link.includes(node)));
  if (common.length === 1) return common[0];
  return links.size > maxLinks ? undefined : [...links.keys()].sort().join(", ");
}
