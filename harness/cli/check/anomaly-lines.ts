/** Formats the anomalies that `seedquake check` finds, for people and for programs. */

import type { Anomaly } from "../../check/anomaly.ts";
import type { RecordedHistory } from "../../check/formats/index.ts";
import type { Model } from "../../check/model.ts";
import { countUnjudged, remarks } from "../../check/remarks.ts";
import { earlyReadAdvice } from "../../check/sentences.ts";
import type { IsolationResult } from "../../check/transactions/isolation.ts";
import { visible } from "../../text/data.ts";
import { listWords } from "../../text/lists.ts";
import { asJson, operationLines } from "./check-lines.ts";
import type { Verdict } from "./promises.ts";

/** Anomalies whose operations are a writer and the reader of its value. */
const ofReads: readonly string[] = ["G1a", "G1b"];

/** A read that ended before the write began cannot have seen that write. */
function remarkOnOrder(
  { name, operations }: Anomaly,
  operation: Verdict["operation"],
  history: RecordedHistory,
): string | undefined {
  if (!ofReads.includes(name) || history.hasInvocations === false) return undefined;
  const [writer, reader] = operations.map(operation);
  return reader !== undefined && reader.returned < writer!.invoked ? `T2 ended before T1 began. ${earlyReadAdvice}` : undefined;
}

export function anomalyJson(file: string, ms: number, found: Verdict, history: RecordedHistory, model: Model): string {
  const { anomalies, allowed, ...said } = found.result as Partial<IsolationResult>;
  const full = (anomaly: Anomaly): object => ({
    ...anomaly,
    operations: anomaly.operations.map((place) => asJson(found.operation(place), model)),
  });
  return JSON.stringify({
    file,
    model: model.name,
    ...said,
    ms: Number(ms.toFixed(3)),
    operations: found.count,
    order: history.order.by,
    notJudged: countUnjudged(history),
    cause: anomalies?.map((one) => remarkOnOrder(one, found.operation, history)).find(Boolean),
    anomalies: anomalies?.map(full),
    allowed: allowed?.map(full),
  });
}

export function anomalyLines({ result, operation }: Verdict, history: RecordedHistory, model: Model): readonly string[] {
  const { reason, anomalies, notes = [], figures = {} } = result;
  const { holds = [], broken = [], allowed = [] } = result as Partial<IsolationResult>;
  const lines = [
    reason,
    ...Object.entries(figures).map(([name, figure]) => `${name}: ${figure}`),
    ...(holds.length > 0 ? [`Strongest that ${holds.length === 1 ? "holds" : "hold"}: ${listWords(holds)}.`] : []),
    ...(broken.length > 0 ? [`Weakest that ${broken.length === 1 ? "is" : "are"} broken: ${listWords(broken)}.`] : []),
    ...(allowed.length > 0 ? [`Allowed at this level: ${listWords(allowed.map(({ name }) => name))}.`] : []),
  ].map((line) => `  ${visible(line)}`);
  for (const anomaly of anomalies) {
    const { name, count = 1, sentence, operations, cycle } = anomaly;
    const remark = remarkOnOrder(anomaly, operation, history);
    const size = cycle !== undefined ? `, a cycle of ${cycle.length}` : count > 1 ? `, the first of ${count}` : "";
    const arrows = cycle?.map(({ kind, because }, i) => `T${i + 1} -${kind}-> T${((i + 1) % cycle.length) + 1}: ${because}.`);
    lines.push(
      "",
      `  ${name}${size}:`,
      ...operationLines(operations.map(operation), model).map((line, i) => `    T${i + 1}  ${line.trimStart()}`),
      ...[...(arrows ?? [sentence]), ...(remark === undefined ? [] : [remark])].map((line) => `    ${visible(line)}`),
    );
  }
  const more = [...notes, ...remarks(history, "--nil absent")];
  return more.length === 0 ? lines : [...lines, "", ...more.map((note) => `  ${visible(note)}`)];
}
