/** What nodes report through `inspect()` after each handler, as the fields that changed. Kept only in a traced run. */

import type { NodeIdentity } from "../model/node-identity.ts";
import type { InspectFailed, NodeState } from "../model/trace.ts";
import type { Recorder } from "./recorder.ts";
import { DisplayCopier } from "./shown.ts";

type Fields = Readonly<Record<string, unknown>>;

export class StateHistory {
  readonly all: NodeState[] = [];
  private readonly recorder: Recorder;
  private readonly last = new Map<NodeIdentity, { readonly incarnation: number; readonly fields: Fields }>();
  private readonly copiers = new Map<NodeIdentity, DisplayCopier>();

  constructor(recorder: Recorder) {
    this.recorder = recorder;
  }

  /** Copies a node's state as plain data, which shares its unchanged parts with the previous copy. */
  copy(node: NodeIdentity, state: unknown): unknown {
    return this.copiers.getOrInsertComputed(node, () => new DisplayCopier()).copy(state);
  }

  /** Compares the node's state with its previous state. `inspect` returns a copy of the state as plain data, or throws. */
  record(node: NodeIdentity, inspect: () => unknown): void {
    if (node.id === this.recorder.hidden) return;
    const { incarnation } = node;
    const known = this.last.get(node);
    const before = known?.incarnation === incarnation ? known.fields : undefined;
    const fields = fieldsOf(inspect);
    const changed: Record<string, unknown> = {};
    for (const name of Object.keys(fields))
      if (before === undefined || !Object.hasOwn(before, name) || !isEqual(before[name], fields[name]))
        changed[name] = fields[name];
    const gone = before === undefined ? [] : Object.keys(before).filter((name) => !Object.hasOwn(fields, name));
    this.last.set(node, { incarnation, fields });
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

function fieldsOf(inspect: () => unknown): Fields {
  try {
    const state = inspect();
    const hasFields = typeof state === "object" && state !== null && !Array.isArray(state);
    return hasFields ? (state as Fields) : { state };
  } catch (error) {
    return { ["inspect() failed" satisfies InspectFailed]: error instanceof Error ? error.message : String(error) };
  }
}

/** For plain data. The order of fields counts, as reports show it. */
function isEqual(a: unknown, b: unknown): boolean {
  if (a === b) return true;
  if (typeof a !== "object" || typeof b !== "object" || a === null || b === null || Array.isArray(a) !== Array.isArray(b))
    return false;
  if (Array.isArray(a)) return a.length === (b as unknown[]).length && a.every((item, i) => isEqual(item, (b as unknown[])[i]));
  const [names, others] = [Object.keys(a), Object.keys(b)];
  return (
    names.length === others.length &&
    names.every((name, i) => name === others[i] && isEqual((a as Fields)[name], (b as Fields)[name]))
  );
}
