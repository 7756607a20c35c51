/**
 * Which faults apply to hosted apps and which to protocols. They differ because an app uses connections and runs on
 * machines.
 */

import type { Cluster } from "./fault.ts";

const connections = "an app uses connections, which deliver every byte once and in order";
const killOrCut = "an app crashes in one of two ways: its process is killed, or its machine loses power; write kill or power-cut";

const notOnApps: Readonly<Record<string, string>> = {
  crash: killOrCut,
  "crash-loop": killOrCut,
  "rolling-restart": killOrCut,
  duplicate: `${connections}: nothing is duplicated; a request arrives twice only if a client retries after a reset`,
  reorder: `${connections}: nothing is reordered; use slow-link to reorder the messages of different connections`,
  corrupt: `${connections}: nothing is corrupted in transit`,
  equivocate: "the messages of an app cannot be forged; remove the item",
  replay: `${connections}: nothing is sent again`,
  resubmit: "the app's own file decides when its clients retry; remove the item",
  "half-open": "for a half-open connection in an app, use disconnect with heard: one, or a partition with direction: out",
  operate: "the processes of an app take no orders; remove it",
};
const onlyOnApps: ReadonlySet<string> = new Set(["kill", "power-cut"]);

/** Why this fault does not go with the system under test; undefined when it does. */
export function unfit(word: string, { isApp }: Cluster): string | undefined {
  if (isApp === true) return Object.hasOwn(notOnApps, word) ? notOnApps[word] : undefined;
  return isApp === false && onlyOnApps.has(word)
    ? `${word} is for apps, whose processes run on machines; write crash`
    : undefined;
}
