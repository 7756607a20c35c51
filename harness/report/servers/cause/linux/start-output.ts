/**
 * Quotes what init containers and start scripts have printed after a fault. They decide what a server becomes, often in the very words of
 * its first start, so the rarity of a line does not find them.
 */

import type { TracedRun } from "../../../../run/run.ts";
import type { TraceRecord } from "../../../../sim/model/trace.ts";
import { parseLogLine } from "../../../../text/log-lines.ts";
import type { CauseStep } from "../../../cause/step.ts";
import type { RecordOf } from "../../../words/events.ts";
import { withEveryLine } from "../../../words/floods.ts";
import { cut, visible } from "../../../words/text.ts";
import { withNodeNames } from "../../words/addresses.ts";
import { containerOf, isContainerEnd, isPod, platformEventOf } from "../../words/containers.ts";
import { stepAt } from "./clue.ts";
import type { Focus } from "./focus.ts";
import { firstFaultIn, type RankedSteps } from "./platform.ts";

type Log = RecordOf<"log">;

const max = { decisive: 2, lines: 4, newLines: 2, length: 140 } as const;

interface Start {
  /** Its event. */
  readonly record: TraceRecord;
  /** Undefined for a service of a compose file. */
  readonly container: string | undefined;
  readonly isInit: boolean;
  readonly lines: readonly Log[];
}

/** The lines without a level that precede the server's log, whose lines have one. None if it has no such log, as they may then be its own. */
function scriptLinesIn(lines: readonly Log[]): readonly Log[] {
  const first = lines.findIndex(({ message }) => parseLogLine(message).level !== undefined);
  return lines.slice(0, Math.max(0, first));
}

/** `own`: the lines, exits and crashes of one node. */
function startsIn(own: readonly TraceRecord[]): Start[] {
  const beginning = isPod(own, own[0]!.node) ? "started" : "recreated";
  return own.flatMap((record, i): Start[] => {
    const { change, container, isInit = false } = platformEventOf(record) ?? {};
    if (change !== beginning) return [];
    const lines: Log[] = [];
    for (let j = i + 1; j < own.length; j++) {
      const one = own[j]!;
      const isOwn = (platformEventOf(one)?.container ?? containerOf(one) ?? container) === container;
      if (one.kind === "crash" || (isOwn && isContainerEnd(one))) break;
      if (one.kind !== "log" || !isOwn) continue;
      if (one.event?.kind === "listen" && !isInit) break;
      if ((one.event?.kind ?? "output") === "output" && one.message.trim() !== "") lines.push(one);
    }
    return [{ record, container, isInit, lines: isInit ? lines : scriptLinesIn(lines) }];
  });
}

const shapeOf = ({ message }: Log): string => message.replace(/\d+/g, "#");

/** The last lines. The latest ones that its `first` start did not print take the place of others. */
function quotedLines({ lines }: Start, first: Start | undefined): Log[] {
  const usual = new Set(first?.lines.map(shapeOf));
  const unusual = lines.filter((line) => !usual.has(shapeOf(line))).slice(-max.newLines);
  const rest = lines.filter((line) => !unusual.includes(line)).slice(unusual.length - max.lines);
  return lines.filter((line) => unusual.includes(line) || rest.includes(line));
}

function stepOf(run: TracedRun, { record, container, isInit, lines }: Start, quoted: readonly Log[], times: number): CauseStep {
  const name = container === undefined ? "its new container" : `the ${isInit ? "init " : ""}container ${visible(container)}`;
  const repeats = times > 1 ? ` (${times} times)` : "";
  const action = isInit ? `runs${repeats}` : `starts${repeats}`;
  const output = `, and prints${quoted.length < lines.length ? " among other lines" : ""}${isInit ? "" : " before its server's log"}:`;
  const details = quoted.map(({ message, n }) => cut(visible(withNodeNames(run, parseLogLine(message).text, n)), max.length));
  // The event of a new container may have a step of its own.
  const place = container === undefined ? quoted[0]! : record;
  return { ...stepAt(place, `${name} ${action}${quoted.length === 0 ? "" : output}`, "fact"), details };
}

/** How much its node matters: a server that has become a primary since then most, and next those of the finding. */
function importanceOf({ roles }: TracedRun, focus: Focus, { node, atUs }: TraceRecord): number {
  const next = roles?.changes.find((change) => change.node === node && change.atUs > atUs && change.role !== undefined);
  return 2 * Number(next?.role === "primary" && next.atUs <= focus.toUs) + Number(focus.nodes.has(node));
}

/** `quoted`: the numbers of the lines in the decisive steps. */
export function rankStartOutput(run: TracedRun, focus: Focus): RankedSteps & { readonly quoted: ReadonlySet<number> } {
  const hasPlatform = run.trace.some((record) => platformEventOf(record) !== undefined);
  const records = (hasPlatform ? withEveryLine(run.trace) : []).filter(
    (record) => record.atUs <= focus.toUs && (record.kind === "log" || record.kind === "crash" || isContainerEnd(record)),
  );
  const starts = [...Map.groupBy(records, ({ node }) => node).values()].flatMap(startsIn);
  const firstFault = firstFaultIn(run);
  const keyOf = ({ record, container }: Start): string => `${record.node} ${container}`;
  const later = starts.filter(({ record, isInit, lines }) => record.n > firstFault && (isInit || lines.length > 0));
  const ranked = [...Map.groupBy(later, (start) => `${keyOf(start)} ${start.lines.map(shapeOf)}`).values()]
    .map((same) => {
      const start = same.find(({ record }) => record.atUs >= focus.fromUs) ?? same.at(-1)!;
      const first = starts.find((one) => keyOf(one) === keyOf(start) && one.record.n < firstFault);
      const quoted = quotedLines(start, first);
      const importance = Math.max(...same.map(({ record }) => importanceOf(run, focus, record)));
      return { start, quoted, importance, step: stepOf(run, start, quoted, same.length) };
    })
    .sort(
      (a, b) => b.importance - a.importance || Math.sign(b.quoted.length) - Math.sign(a.quoted.length) || b.step.n - a.step.n,
    );
  // If no server is known to matter, any may.
  const minImportance = focus.nodes.size === 0 && ranked.every(({ importance }) => importance === 0) ? 0 : 1;
  const decisive = ranked.filter(({ importance }) => importance >= minImportance).slice(0, max.decisive);
  return {
    decisive: decisive.map(({ step }) => step),
    others: ranked.filter((one) => !decisive.includes(one) && one.quoted.length > 0).map(({ step }) => step),
    quoted: new Set(decisive.flatMap(({ quoted }) => quoted.map(({ n }) => n))),
  };
}
