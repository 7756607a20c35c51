/**
 * Which faults apply to hosted apps and which to protocols. They differ because an app uses connections and runs on
 * machines.
 */

import type { Cluster } from "./fault.ts";

const connections = "an app speaks over connections, which deliver every byte once and in order";
const killOrCut = "a process of an app is killed, or its machine loses its power; write kill or power-cut";

const notOnApps: Readonly<Record<string, string>> = {
  crash: killOrCut,
  "crash-loop": killOrCut,
  "rolling-restart": killOrCut,
  duplicate: `${connections}: nothing comes twice; a client that asks again after a reset does that`,
  reorder: `${connections}: nothing overtakes; take slow-link to have messages of several connections overtake each other`,
  corrupt: `${connections}: nothing is changed on the way`,
  equivocate: "what the processes of an app send is what their code says; take it out",
  replay: `${connections}: nothing is sent again`,
  resubmit: "what the clients of an app ask again is what its file says; take it out",
  "half-open":
    "an app's connection that only one end knows of is made by disconnect with heard: one, or by a partition with direction: out",
  operate: "the processes of an app take no orders; take it out",
};
const onlyOnApps: ReadonlySet<string> = new Set(["kill", "power-cut"]);

/** Why this fault does not go with the system under test; undefined when it does. */
export function unfit(word: string, { isApp }: Cluster): string | undefined {
  if (isApp === true) return Object.hasOwn(notOnApps, word) ? notOnApps[word] : undefined;
  return isApp === false && onlyOnApps.has(word)
    ? `${word} is for apps, whose processes run on machines; write crash`
    : undefined;
}
