/**
 * The "Rules for Servers" of Figure 2, and those of the thesis, as invariants. The lemmas check that what a server says is true. These check that it
 * acts on what it has received, and on nothing else. A server that omits a step often harms nobody until several others fail too.
 *
 * They need Raft's options and its clients' requests, so they are not among the invariants for protocols that are built on Raft.
 */

import type { Invariant } from "../../../harness/protocol.ts";
import { appliedInOrder, termsAreFollowed } from "./all-servers.ts";
import { electionsHaveReasons, majoritiesWin, silenceStartsElections, votesHaveReasons } from "./elections.ts";
import { commitsAreAcknowledged, leadersKeepWorking, oneChangeAtATime, writesAreAppended } from "./leaders.ts";
import { followersFollow, leadersAdvance } from "./progress.ts";
import { readsAreCurrent } from "./reads.ts";
import { snapshotsHoldTheState } from "./snapshots.ts";
import { candidatesAreEntitled } from "./stability.ts";

export const rules: readonly Invariant[] = [
  termsAreFollowed,
  appliedInOrder,
  votesHaveReasons,
  electionsHaveReasons,
  majoritiesWin,
  silenceStartsElections,
  commitsAreAcknowledged,
  leadersKeepWorking,
  writesAreAppended,
  oneChangeAtATime,
  followersFollow,
  leadersAdvance,
  candidatesAreEntitled,
  snapshotsHoldTheState,
  readsAreCurrent,
];
