/**
 * Decides from the order of writes, syncs and messages which invariants a lost write could break. It needs no crash at the critical moment:
 * it is enough that the code passes that moment in any run.
 */

import { type InvariantShape, perOf, splitValue } from "../../../check/invariants/shapes.ts";
import type { Invariant, NodeId } from "../../../protocol.ts";
import { effectKind, type Observer } from "../../../sim/index.ts";
import type { StatedFact } from "../../../sim/model/trace.ts";

/** Observes the runs of a protocol. A "file" is a record or a log on a server's disk. */
export class Durability {
  /** Files that had two unsynced writes at once, so that a crash can keep only one, or whose write was not yet synced when a message left. */
  private readonly unsafeFiles = new Set<string>();
  /** Facts that a server recorded while it had unsynced writes. */
  private readonly earlyFacts = new Set<string>();
  /** By field of the state: the files that were written in every handler that changed it. */
  private readonly filesOfField = new Map<string, readonly string[]>();
  /** The fields of the servers that write to their disks. */
  private readonly fieldsOfWriters = new Set<string>();

  /** What one run needs: an invariant that only reads the state, and an observer of the effects that follow it. */
  watch(): { readonly listener: Invariant; readonly observer: Observer } {
    const states = new Map<NodeId, Readonly<Record<string, unknown>>>();
    const unsyncedFiles = new Map<NodeId, Set<string>>();
    let changed: readonly string[] = [];
    const listener: Invariant = {
      name: "durability",
      states: "",
      monitor: () => ({
        onState(state, { node }) {
          const [before, now] = [states.get(node), { ...(state as Record<string, unknown>) }];
          changed = before === undefined ? [] : Object.keys(now).filter((field) => !Object.is(now[field], before[field]));
          states.set(node, now);
        },
        onCrash(node) {
          states.delete(node);
          unsyncedFiles.delete(node);
        },
      }),
    };
    const observer: Observer = ({ id, isClient }, _handler, { count, kinds, subjects }) => {
      if (isClient) return;
      const unsynced = unsyncedFiles.get(id) ?? unsyncedFiles.set(id, new Set()).get(id)!;
      const written = new Set<string>();
      let hasSent = false;
      for (let i = 0; i < count; i++) {
        if (kinds[i] === effectKind.disk) {
          const { name } = subjects[i] as { readonly name: string };
          if (unsynced.has(name) || hasSent) this.unsafeFiles.add(name);
          unsynced.add(name);
          written.add(name);
        } else if (kinds[i] === effectKind.sync) {
          if (subjects[i] === undefined) unsynced.clear();
          else unsynced.delete(subjects[i] as string);
        } else if (kinds[i] === effectKind.send) {
          hasSent = true;
          for (const name of unsynced) this.unsafeFiles.add(name);
        } else if (kinds[i] === effectKind.fact && unsynced.size > 0) this.earlyFacts.add((subjects[i] as StatedFact).name);
      }
      if (written.size > 0) for (const field of Object.keys(states.get(id) ?? {})) this.fieldsOfWriters.add(field);
      for (const field of changed)
        this.filesOfField.set(
          field,
          (this.filesOfField.get(field) ?? [...written]).filter((name) => written.has(name)),
        );
      changed = [];
    };
    return { listener, observer };
  }

  /** Whether the runs so far show that a lost write could break this invariant. */
  isAtRisk(shape: InvariantShape): boolean {
    if ("survives-restart" in shape) return !this.areRestoredTogether([shape["survives-restart"], ...perOf(shape)]);
    if ("only-grows" in shape) {
      if (shape.within === "incarnation") return false;
      const { fact, field } = splitValue(shape["only-grows"]);
      return fact === undefined ? !this.areRestoredTogether([field, ...perOf(shape)]) : this.earlyFacts.has(fact);
    }
    if ("agree" in shape && splitValue(shape.agree).fact === undefined) {
      const stored = [shape.agree, ...perOf(shape)].filter((field) => (this.filesOfField.get(field) ?? []).length > 0);
      return !this.areRestoredTogether(stored);
    }
    // A server that forgets a write may record its fact again.
    if ("at-most-one" in shape) return shape.once === true && this.earlyFacts.has(shape["at-most-one"]);
    return "after" in shape && shape.once === true && this.earlyFacts.has(shape.eventually);
  }

  /**
   * Whether the fields are all in one file, and each write to it is synced before the next write and before any message. A crash then loses at
   * most that file's last write, which no other node has heard of, and the restart brings back values that the fields have had together.
   */
  private areRestoredTogether(fields: readonly string[]): boolean {
    const files = fields.filter((field) => this.fieldsOfWriters.has(field)).map((field) => this.filesOfField.get(field) ?? []);
    return files.every((own) => own.length === 1 && own[0] === files[0]![0] && !this.unsafeFiles.has(own[0]!));
  }
}
