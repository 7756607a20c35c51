/**
 * The duties of each server and client, as invariants. The guarantees fail only when a client is harmed, which often takes several faults in a
 * row. These fail at the first message that is untrue or missing.
 */

import type { Invariant } from "../../../harness/protocol.ts";
import { answersAreTrue, callsAreExecuted, watchesFire } from "./calls.ts";
import { clientsResume, recipesTidyUp } from "./clients.ts";
import { betterVotesWin, silenceEndsEpochs } from "./elections.ts";
import { commitsAreDelivered, epochsAreNew, followersGetTheHistory, reportsAreTrue } from "./histories.ts";
import { heardSessionsLive, sessionsAreResumed, silentSessionsExpire } from "./sessions.ts";

export const rules: readonly Invariant[] = [
  betterVotesWin,
  silenceEndsEpochs,
  epochsAreNew,
  reportsAreTrue,
  followersGetTheHistory,
  commitsAreDelivered,
  sessionsAreResumed,
  heardSessionsLive,
  silentSessionsExpire,
  callsAreExecuted,
  answersAreTrue,
  watchesFire,
  clientsResume,
  recipesTidyUp,
];
