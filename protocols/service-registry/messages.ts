/**
 * The messages between registries, instances and clients, and their facts. Requests and health checks are those of the load balancer's
 * workers.
 */

import type { Ms, NodeId } from "../../harness/protocol.ts";
import type { Alive, Check, Done, Work } from "../load-balancer/index.ts";

/** An instance asks to be checked and offered. Repeated whenever a registry seems to have forgotten it. */
export interface Register {
  readonly type: "register";
}

/** A client wants the catalogue: at once if it has changed since `version`, else after a while. */
export interface Watch {
  readonly type: "watch";
  /** Counts the questions of this client, so that a late answer is not taken for a new one. */
  readonly number: number;
  readonly version: number;
  /** Of the registry that gave this version. After a restart it counts from 1 again. */
  readonly boot: number;
}

/** An instance in the catalogue. */
export interface Offer {
  readonly instance: NodeId;
  /** False if the last health checks failed. */
  readonly passing: boolean;
  /** How long the instance may be asked, from the moment of this answer on. */
  readonly leftMs: Ms;
}

export interface Catalogue {
  readonly type: "catalogue";
  readonly number: number;
  readonly version: number;
  readonly boot: number;
  /** When it was made, by the registry's clock. */
  readonly atMs: Ms;
  /** For how long the registry has held the question back. */
  readonly heldMs: Ms;
  readonly offers: readonly Offer[];
}

export type ToRegistry = Register | Watch | Alive;
export type FromRegistry = Check | Catalogue;
export type ToClient = Catalogue | Done;
export type FromClient = Watch | Work;

/** "started": a registry begins without any registration. The time is that of its clock. */
export interface StartedFact {
  readonly startedMs: Ms;
}

/** "checked": the registry has the result of a health check. */
export interface CheckedFact {
  readonly instance: NodeId;
  readonly passed: boolean;
}

/** "passing" and "failing": what the registry reports about the instance from now on. */
export interface HealthFact {
  readonly instance: NodeId;
}

/** "knows": the instances that a registry offers, or a client may ask. Stated when they change. */
export interface KnowsFact {
  readonly instances: readonly NodeId[];
}

/** "nobody": a client has a request and asks none of the instances that it knows. */
export interface NobodyFact {
  readonly known: number;
}
