/** A pod as its controller creates it, before its references are resolved. */

import type { NodeId } from "../../../../protocol.ts";
import type { PodIdentity } from "./model.ts";
import type { Phase } from "./objects.ts";
import type { Place } from "./problems.ts";
import type { Container, Template } from "./schema.ts";

export interface DraftContainer {
  readonly fields: Container;
  readonly isInit: boolean;
  readonly place: Place;
}

export interface PodDraft {
  readonly node: NodeId;
  /** Undefined if it changes with each replacement. */
  readonly podName: string | undefined;
  readonly namespace: string;
  readonly phase: Phase;
  readonly labels: ReadonlyMap<string, string>;
  readonly annotations: ReadonlyMap<string, string>;
  /** With the host name, the subdomain and the claims that its controller adds. */
  readonly spec: Template["spec"];
  /** Without the ignored ones, in the order in which they start. */
  readonly containers: readonly DraftContainer[];
  /** The claims that its controller creates. */
  readonly ownClaims: readonly string[];
  /** That of `spec`. */
  readonly place: Place;
}

/** Stands for a pod before it runs. */
export const placeholderOf = (node: NodeId): PodIdentity => ({
  name: node,
  uid: node,
  address: "0.0.0.0",
  hostAddress: "0.0.0.0",
});

export const accountOf = ({ spec }: PodDraft): string => spec.serviceAccountName ?? spec.serviceAccount ?? "default";
