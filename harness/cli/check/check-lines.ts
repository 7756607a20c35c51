/** Formats the verdict of `seedquake check` on a recorded history, for people and for programs. */

import type { FileOperation, RecordedHistory } from "../../check/formats/index.ts";
import type { Model } from "../../check/index.ts";
import type { ObservedResult } from "../../check/judge-recorded.ts";
import { countUnjudged, remarks } from "../../check/remarks.ts";
import { findLikelyCause } from "../../check/search/near-cause.ts";
import { describeOperation, formatLines, formatMilliseconds } from "../../check/sentences.ts";
import type { Paint } from "../../report/index.ts";
import { count, visible } from "../../report/words/text.ts";

/** A verdict on a recorded history. */
export type Judgement = ObservedResult;

/** A verdict with what it was given on. */
export interface Judged {
  readonly judgement: Judgement;
  readonly history: RecordedHistory;
  readonly model: Model;
  /** The name that the user gave for the model; "" for one of his own. */
  readonly modelName: string;
}

/** How the user says what a hint asks for: on the command line, or in code. */
interface Switches {
  /** Says what the object holds at first; the value is JSON. */
  initial(value: string): string;
  /** Says that a read of nil found no value. */
  readonly nil: string;
}

const commandLine: Switches = {
  initial(value) {
    const [, word] = /^"([A-Za-z][\w.-]*)"$/.exec(value) ?? [];
    const plain = word === undefined || /^(?:true|false|null|nil)$/.test(word) ? value : word;
    return `--initial ${/^[\w.-]+$/.test(plain) ? plain : `'${plain}'`}`;
  },
  nil: "--nil absent",
};

/**
 * What `--json` prints for a file. `ms` is the time that the checking took, without the reading. `conflicting` are the operations that cannot
 * all be correct, `longestPrefix` and `witness` the lines of the operations in an order that explains them.
 */
export function jsonLine(file: string, ms: number, judged: Judged, withWitness: boolean): string {
  const { judgement, history, model, modelName } = judged;
  const { verdict, operations, engine, reason } = judgement;
  const order = withWitness && verdict === "valid" ? judgement.witness?.() : undefined;
  const cause = findLikelyCause(judgement, history, model, modelName, commandLine.initial);
  return JSON.stringify({
    file,
    model: model.name,
    verdict,
    ms: Number(ms.toFixed(3)),
    operations,
    engine,
    reason,
    observation: judgement.observation,
    ...(cause !== undefined && { cause }),
    order: history.order.by,
    notJudged: countUnjudged(history),
    ...(verdict === "invalid" && {
      conflicting: judgement.core?.map((operation) => asJson(operation, model)),
      longestPrefix: judgement.longestPrefix?.map(({ line }) => line),
    }),
    ...(order !== undefined && { witness: order.map((operation) => asJson(operation, model)) }),
  });
}

export function asJson(operation: FileOperation, model: Model): object {
  const { line, returnedLine, process, client, input, output, outcome } = operation;
  return {
    line,
    ...(returnedLine !== undefined && { returnedLine }),
    process: client ?? process,
    operation: operationText(operation, model),
    input,
    outcome,
    ...(outcome === "ok" && { output }),
  };
}

/** "etcd.log: invalid  81 operations, cas-register, 12 ms (frontier)" */
export function verdictLine(
  file: string,
  model: Model,
  ms: number,
  judgement: Pick<Judgement, "verdict" | "operations"> & { readonly engine: string },
  paint: Paint,
): string {
  const { verdict, operations, engine } = judgement;
  const time = ms < 10 ? ms.toFixed(1) : ms.toFixed(0);
  return `${visible(file)}: ${paint(colours[verdict], verdict)}  ${count(operations, "operation")}, ${model.name}, ${time} ms (${engine})`;
}

const colours = { valid: "green", invalid: "red", unknown: "yellow" } as const;

/** At most this many operations of a core are shown. */
const SHOWN = 10;

/**
 * What a person reads after the verdict: why, the operations that contradict each other, how far an order goes, and what was not judged;
 * with `witness` the order that explains a valid history.
 */
export function explanation(judged: Judged, witness = false, switches = commandLine): readonly string[] {
  const { judgement, history, model, modelName } = judged;
  const lines = explainVerdict(judgement, model, witness);
  const cause = findLikelyCause(judgement, history, model, modelName, switches.initial);
  const notes = [...(cause === undefined ? [] : [cause]), ...remarks(history, switches.nil)];
  return notes.length === 0 ? lines : [...lines, "", ...notes.map((note) => `  ${visible(note)}`)];
}

function explainVerdict(judgement: Judgement, model: Model, witness: boolean): readonly string[] {
  const { verdict, reason } = judgement;
  const lines = [`  ${visible(reason)}`];
  if (verdict === "valid" && witness) {
    const order = judgement.witness?.();
    if (order === undefined) lines.push("", "  Computing an ordering would take too long.");
    else lines.push("", "  One ordering that explains every result:", ...operationLines(order, model));
  }
  if (verdict !== "invalid") return lines;
  const { core, longestPrefix } = judgement;
  if (core !== undefined && core.length > 0) {
    lines.push(
      "",
      core.length === 1 ? "  This result cannot be correct:" : `  These ${core.length} operations cannot all be correct:`,
    );
    lines.push(...operationLines(core.slice(0, SHOWN), model));
    if (core.length > SHOWN) lines.push(`    ... and ${core.length - SHOWN} more`);
  }
  const last = longestPrefix?.at(-1);
  if (last !== undefined) {
    const place = last.line === 0 ? "" : ` (${formatLines(last.line, last.returnedLine)})`;
    const end = `process ${visible(String(last.client ?? last.process))}: ${operationText(last, model)}${place}`;
    lines.push("", `  The longest linearizable prefix has ${count(longestPrefix!.length, "operation")} and ends with ${end}.`);
  }
  return lines;
}

/** One operation a line, in columns: where it is written, when it was, who did what. */
export function operationLines(operations: readonly FileOperation[], model: Model): readonly string[] {
  const rows = operations.map((operation) => {
    const crashed = { ok: "", info: " (its outcome is unknown)", fail: " (it failed)" }[operation.outcome];
    const words = `${operationText(operation, model)}${crashed}`;
    const { line, returnedLine } = operation;
    return [
      line === 0 ? "" : formatLines(line, returnedLine),
      formatInterval(operation),
      `process ${visible(String(operation.client ?? operation.process))}`,
      words,
    ];
  });
  const widths = [0, 1, 2, 3].map((column) => rows.reduce((widest, row) => Math.max(widest, row[column]!.length), 0));
  return rows.map((row) =>
    `    ${row.flatMap((cell, i) => (widths[i] === 0 ? [] : [cell.padEnd(widths[i]!)])).join("  ")}`.trimEnd(),
  );
}

function operationText(operation: FileOperation, model: Model): string {
  return visible(describeOperation(operation, model));
}

/** "[812.000 ms, 830.000 ms]"; nothing when the history has no times. */
function formatInterval({ invokedAtUs, returnedAtUs }: FileOperation): string {
  if (invokedAtUs === undefined) return "";
  return `[${formatMilliseconds(invokedAtUs)}, ${formatMilliseconds(returnedAtUs ?? Infinity)}]`;
}
