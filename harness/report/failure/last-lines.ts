/** What a node printed last before it failed. A server that gives up usually says why only there. */

import type { TracedRun } from "../../run/run.ts";
import { cut, visible } from "../words/text.ts";

const mostLines = 5;
const longest = 300;
const mostNodes = 3;

/** Of the node that a breach of the contract or a failed start names, or of the processes that are down while clients wait in vain. */
export function lastLinesOf(run: TracedRun): string[] {
  const { violation, trace } = run;
  const printed = violation?.data?.["printed"];
  return failedNodes(run).flatMap((node) => {
    const lines = trace.flatMap((record) => (record.kind === "log" && record.node === node ? [String(record.message)] : []));
    // The lines of the handler that ended the run are not in the trace.
    if (typeof printed === "string") lines.push(...printed.split("\n"));
    const last = lines.slice(-mostLines).map((line) => `  ${visible(cut(line, longest))}`);
    return last.length === 0 ? [] : ["", `${node} printed last:`, ...last];
  });
}

function failedNodes({ violation, states }: TracedRun): readonly string[] {
  const node = violation?.data?.["node"];
  if (violation?.family === "liveness") {
    if (typeof node === "string") return [node];
    const last = new Map(
      states.filter(({ changed }) => "process" in changed).map(({ node, changed }) => [node, changed["process"]]),
    );
    return [...last.keys()].filter((node) => last.get(node) === "down").slice(0, mostNodes);
  }
  return typeof node === "string" && (violation?.family === "contract" || violation?.code === "cannot-start") ? [node] : [];
}
