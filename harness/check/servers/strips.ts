/** What happened during one disruption, as pages draw it. Plain data of a bounded size. */

import type { NodeId } from "../../protocol.ts";
import type { ServerState } from "../../sim/servers/server-states.ts";

/** Times are in ms from the first fault of the disruption, and negative before it. */
export type Span = readonly [fromMs: number, toMs: number];

/** So many writes lie in this span. Neighbors are merged if there are too many to keep. */
export type Writes = readonly [fromMs: number, toMs: number, count: number];

/** It lasts until the next one begins, or the strip ends. */
export interface Phase {
  readonly fromMs: number;
  /** "changing": the later changes are too many to keep. */
  readonly state: ServerState | "changing";
  /** Set while it runs, and has last reported that it is a primary. */
  readonly isPrimary?: true;
  readonly isCutOff?: true;
}

export interface StripServer {
  readonly node: NodeId;
  readonly phases: readonly Phase[];
  /** The faults that began at this server, each with its word in scenarios. */
  readonly faults: readonly (readonly [atMs: number, fault: string])[];
}

export interface Strip {
  /** What it covers. Only lost writes may be earlier. */
  readonly span: Span;
  /** The writes that were acknowledged, by the time of the response, without the lost ones. */
  readonly ok: readonly Writes[];
  /** The writes that failed or timed out, by the time at which they were sent. */
  readonly failed: readonly Writes[];
  /** By the time of the response. */
  readonly lost: readonly Writes[];
  /** The interruption whose length the row gives. */
  readonly outage?: Span;
  readonly servers: readonly StripServer[];
}
