/** What nodes report through `inspect()` after each handler, as the fields that changed. Kept only beside a trace. */

import type { NodeIdentity } from "../model/node-identity.ts";
import type { InspectFailed, NodeState } from "../model/trace.ts";
import type { Recorder } from "./recorder.ts";

export class StateHistory {
  readonly all: NodeState[] = [];
  private readonly recorder: Recorder;
  private readonly last = new Map<NodeIdentity, { readonly incarnation: number; texts: Map<string, string> }>();

  constructor(recorder: Recorder) {
    this.recorder = recorder;
  }

  /** Compares the node's state with the one after its last handler. `inspect` returns it as plain data, or throws. */
  record(node: NodeIdentity, inspect: () => unknown): void {
    if (node.id === this.recorder.hidden) return;
    const { incarnation } = node;
    const known = this.last.get(node);
    const before = known?.incarnation === incarnation ? known.texts : undefined;
    const texts = new Map<string, string>();
    const changed: Record<string, unknown> = {};
    for (const [name, value] of Object.entries(fieldsOf(inspect))) {
      const text = textOf(value);
      texts.set(name, text);
      if (before?.get(name) !== text) changed[name] = value;
    }
    const gone = before === undefined ? [] : [...before.keys()].filter((name) => !texts.has(name));
    this.last.set(node, { incarnation, texts });
    if (before !== undefined && gone.length === 0 && Object.keys(changed).length === 0) return;
    this.all.push({
      n: this.recorder.trace.length,
      node: node.id,
      first: before === undefined,
      changed,
      ...(gone.length === 0 ? {} : { gone }),
    });
  }
}

function fieldsOf(inspect: () => unknown): Readonly<Record<string, unknown>> {
  try {
    const state = inspect();
    const hasFields = typeof state === "object" && state !== null && !Array.isArray(state);
    return hasFields ? (state as Readonly<Record<string, unknown>>) : { state };
  } catch (error) {
    return { ["inspect() failed" satisfies InspectFailed]: error instanceof Error ? error.message : String(error) };
  }
}

function textOf(value: unknown): string {
  return JSON.stringify(value, (_key, inner: unknown) => (typeof inner === "bigint" ? `${inner}n` : inner)) ?? "";
}
