/** What all lock protocols have in common: the client, the resource, and the invariants. Not a protocol itself. */

export { type CurrentOperation, driftShare, LockClient, notAvailable, type Terms } from "./client.ts";
export { doubt, holder, mutualExclusion, noLostWrite, tokensGrow } from "./invariants.ts";
export type {
  AcceptedFact,
  AcquiredFact,
  Extended,
  FromResource,
  LeftFact,
  NotYours,
  Owner,
  Return,
  Returned,
  Write,
} from "./messages.ts";
export { ForgetsItsToken } from "./mutants.ts";
export { mutantOf, nodesOf } from "./parts.ts";
export { QueueingClient } from "./queueing-client.ts";
export { Resource, type Stored } from "./resource.ts";
