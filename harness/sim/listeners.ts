/** Passes what happens in a cluster to temporary listeners, such as the driver of a run. Listeners do not replace each other. */

import type { NodeId } from "../protocol.ts";
import type { ClientOperation } from "./clients/operations.ts";
import type { ClusterParts } from "./parts.ts";

/**
 * Each method may record what it sees, and may call `finish` of the cluster. Only `onReturn` may act on the cluster in other
 * ways.
 */
export interface ClusterListener {
  /** An operation has returned. This is called outside any handler. */
  onReturn?(operation: ClientOperation): void;
  /** A node has sent a message, whatever becomes of it. */
  onTransmit?(from: NodeId, to: NodeId, message: unknown): void;
  readonly onDiskUse?: ClusterParts["steps"]["onDiskUse"];
}

export class Listeners {
  private readonly parts: ClusterParts;
  private all: readonly ClusterListener[] = [];

  constructor(parts: ClusterParts) {
    this.parts = parts;
  }

  /** Returns a function that removes the listener. */
  add(listener: ClusterListener): () => void {
    this.replace([...this.all, listener]);
    return () => this.replace(this.all.filter((other) => other !== listener));
  }

  clear(): void {
    this.replace([]);
  }

  /** Without a listener the parts have no callback, so an ordinary run pays nothing for each message. */
  private replace(all: readonly ClusterListener[]): void {
    const { operations, transport, steps } = this.parts;
    this.all = all;
    operations.onReturn = callAll(all.map((listener) => listener.onReturn?.bind(listener)));
    transport.onTransmit = callAll(all.map((listener) => listener.onTransmit?.bind(listener)));
    steps.onDiskUse = callAll(all.map((listener) => listener.onDiskUse));
  }
}

type Callback<Args extends unknown[]> = ((...args: Args) => void) | undefined;

function callAll<Args extends unknown[]>(callbacks: readonly Callback<Args>[]): Callback<Args> {
  const given = callbacks.filter((callback) => callback !== undefined);
  if (given.length < 2) return given[0];
  return (...args) => {
    for (const callback of given) callback(...args);
  };
}
