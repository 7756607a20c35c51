/** timeline.txt: a column for each node and client, virtual time downwards. */

import type { TracedRun } from "../../run/run.ts";
import type { TraceRecord } from "../../sim/model/trace.ts";
import type { Scenario } from "../../worlds/scenario.ts";
import { endOfStop, withEndsAtRestarts } from "../cause/faults/crash.ts";
import { type Cause, causeFor, headlineFor } from "../cause/index.ts";
import { splitChange, stateChanges } from "../cause/state-changes.ts";
import { heading, judgedTrace } from "../reported-run.ts";
import type { RunFile, Words } from "../reporter.ts";
import { wordsOf } from "../reporter.ts";
import { eventWords, legend } from "../words/events.ts";
import { messageName } from "../words/messages.ts";
import { operationWords } from "../words/operations.ts";
import { count, cut, formatData, ms, visible } from "../words/text.ts";
import { abridgeRows, type TimelineRow } from "./timeline-abridge.ts";

const narrowest = 14;
const widest = 20;
/** What a wide terminal shows: columns are as wide as fits, between the two bounds. */
const screen = 132;

/** Of a longer run, so many records are laid out: `after` of them follow the violation, and the others lead to it. */
const maxRecords = { all: 30_000, after: 1_000 } as const;

interface Cell {
  readonly text: string;
  /** 0: always shown. 1: left out of a very long run. 2: the ordinary course of things, left out of the middle of quiet periods. */
  readonly quiet: 0 | 1 | 2;
  /** What it is counted as when it is left out; absent for what has been counted already (the arrival of a message). */
  readonly name?: string;
}

function cellOf(record: TraceRecord, text: string): Cell {
  switch (record.kind) {
    case "send":
      return { text, quiet: record.fate === "sent" ? 2 : record.fate === "held" ? 0 : 1, name: messageName(record) };
    case "deliver":
      return { text, quiet: 2 };
    case "drop":
      return { text, quiet: 1 };
    case "timer":
      return { text, quiet: 2, name: `timer ${visible(record.name)}` };
    case "write":
    case "append":
    case "truncate":
    case "sync":
      return { text, quiet: 2, name: "disk" };
    case "log":
      return { text, quiet: 2, name: "log" };
    default:
      return { text, quiet: 0 };
  }
}

/** Servers, then clients, then any other node in the trace. */
function columnsOf(scenario: Scenario, trace: readonly TraceRecord[]): string[] {
  const names = new Set([...scenario.servers.map(({ id }) => id), ...scenario.clients]);
  for (const { node } of trace) if (node !== "") names.add(node);
  return [...names];
}

/** What a column shows while nothing happens in it. */
class States {
  private readonly down = new Set<string>();
  private readonly paused = new Set<string>();
  private readonly busy = new Set<string>();

  hear({ kind, node }: TraceRecord): void {
    if (kind === "crash") {
      this.down.add(node);
      this.paused.delete(node);
    } else if (kind === "restart") this.down.delete(node);
    else if (kind === "pause") this.paused.add(node);
    else if (kind === "resume") this.paused.delete(node);
    else if (kind === "invoke") this.busy.add(node);
    else if (kind === "return") this.busy.delete(node);
  }

  sign(node: string): string {
    if (this.down.has(node)) return "x";
    if (this.paused.has(node)) return "z";
    return this.busy.has(node) ? "|" : "";
  }
}

interface Grid {
  readonly columns: readonly string[];
  readonly width: number;
  readonly timeWidth: number;
}

function cellsRow(grid: Grid, atUs: number, cells: ReadonlyMap<string, Cell>, states: States): TimelineRow {
  const { columns, width, timeWidth } = grid;
  const text = columns.map((column) => cut(cells.get(column)?.text ?? states.sign(column), width).padEnd(width)).join(" ");
  const present = [...cells.values()];
  return {
    atUs,
    text: `${ms(atUs).padStart(timeWidth)}  ${text}`.trimEnd(),
    quiet: Math.min(...present.map(({ quiet }) => quiet)),
    names: present.flatMap(({ name }) => name ?? []),
  };
}

function lineRow({ columns, width, timeWidth }: Grid, atUs: number, text: string): TimelineRow {
  const whole = `${ms(atUs).padStart(timeWidth)}  == ${text} `;
  return { atUs, text: whole.padEnd(timeWidth + 1 + columns.length * (width + 1), "=").trimEnd(), quiet: 0, names: [] };
}

/** Records of one moment share a row as long as each has a column of its own. */
function rowsOf(trace: readonly TraceRecord[], states: States, grid: Grid, run: TracedRun, words: Words): TimelineRow[] {
  const rows: TimelineRow[] = [];
  const operations = operationWords(run, words);
  let cells = new Map<string, Cell>();
  let atUs = 0;
  const close = (): void => {
    if (cells.size > 0) rows.push(cellsRow(grid, atUs, cells, states));
    cells = new Map();
  };
  for (const record of trace) {
    const { sign, label, text } = eventWords(record, operations);
    // A column has no room for the line of a delay, or the path of a damaged file.
    const isWide = record.kind === "delay" || (record.kind === "disk" && run.story === "servers");
    if (sign === "" || isWide || record.atUs !== atUs || cells.has(record.node)) close();
    atUs = record.atUs;
    states.hear(record);
    if (sign === "") rows.push(lineRow(grid, atUs, label));
    else if (isWide) rows.push(lineRow(grid, atUs, `${record.node} ${text}`));
    else cells.set(record.node, cellOf(record, `${sign} ${label}`));
  }
  close();
  return rows;
}

/** The column names, then the rows. Only the file adds a heading and the legend. */
export function timeline(run: TracedRun, scenario: Scenario, words: Words): string[] {
  const trace = withEndsAtRestarts(judgedTrace(run));
  const columns = columnsOf(scenario, trace);
  const timeWidth = Math.max(2, ms(trace.at(-1)?.atUs ?? 0).length);
  const share = Math.floor((screen - timeWidth - 1) / Math.max(1, columns.length)) - 1;
  const grid: Grid = { columns, timeWidth, width: Math.max(narrowest, Math.min(widest, share)) };
  const head =
    `${"ms".padStart(timeWidth)}  ${columns.map((column) => cut(column, grid.width).padEnd(grid.width)).join(" ")}`.trimEnd();
  const rule = `${"-".repeat(timeWidth)}  ${columns.map(() => "-".repeat(grid.width)).join(" ")}`;
  const violation = trace.findIndex(({ kind }) => kind === "violation");
  const end = violation < 0 ? trace.length : Math.min(trace.length, Math.max(maxRecords.all, violation + maxRecords.after));
  const start = Math.max(0, end - maxRecords.all);
  const states = new States();
  for (let i = 0; i < start; i++) states.hear(trace[i]!);
  const rows = abridgeRows(rowsOf(trace.slice(start, end), states, grid, run, words), timeWidth, run.violation?.atUs);
  const omitted = (records: number, when: string): string[] =>
    records === 0 ? [] : [`${"...".padStart(timeWidth)}  ${count(records, `${when} record`)} left out; trace.jsonl has them`];
  return [head, rule, ...omitted(start, "earlier"), ...rows, ...omitted(trace.length - end, "later")];
}

const longestValue = 300;

/** A story shows only some of the changes in its steps. That of a crash shows those of the restart. */
function changeLines({ story = "protocol", states, trace, history }: TracedRun, steps: Cause["steps"]): string[] {
  if (story !== "protocol" || steps.length === 0) return [];
  const clients = new Set(history.map(({ client }) => client));
  const told = new Set(steps.map(({ n }) => trace[n - 1]).map((one) => (one?.kind === "crash" ? endOfStop(trace, one) : one)?.n));
  const format = (value: unknown): string => (value === undefined ? "none" : cut(formatData(value), longestValue));
  const lines = [...stateChanges(states).values()]
    .flat()
    .filter(({ n, node }) => told.has(n) && !clients.has(node))
    .flatMap((change) => splitChange(change))
    .map(
      ({ n, node, field, before, after }) =>
        `${ms(trace[n - 1]!.atUs)} ms  ${node}  ${visible(field)} ${format(before)} -> ${format(after)}`,
    );
  return lines.length === 0 ? [] : ["All changes of state in the steps of the story:", ...lines, ""];
}

export const timelineFile: RunFile = {
  name: "timeline.txt",
  render(reported, setting) {
    const rows = timeline(reported.run, reported.scenario, wordsOf(reported.scenario, setting));
    return [
      ...heading(reported, reported.run.violation === undefined ? undefined : headlineFor(reported, setting)),
      "",
      ...legend,
      "Cells are cut to their column's width (~ at the end); trace.jsonl has everything.",
      "",
      ...rows,
      "",
      ...changeLines(reported.run, causeFor(reported, setting)?.steps ?? []),
    ].join("\n");
  },
};
