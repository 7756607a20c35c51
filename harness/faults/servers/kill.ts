/** kill: a process of an app dies; its machine stays up, with everything that was written. */

import { aliasFault } from "../alias.ts";
import { crashFault } from "../crash.ts";
import { type Target, target, targetDoc } from "../target.ts";
import { amongFitting, checkFitting, type WhyUnfit } from "./containers.ts";

const doc =
  "A process of an app dies, as by SIGKILL, and is started again later. Its files stay intact, its connections are closed, with a reset where it left data unread, and new connections are refused while it is down.";
const effect = "a process that was running died";

const ofProcess = aliasFault(crashFault({ word: "crash", doc, effect, whose: "who dies", only: "process" }), {
  word: "kill",
  doc,
  effect,
  target: target.describe(`whose process dies: ${targetDoc}`).meta({ examples: ["any", "api"] }),
  without: ["disk", "beyond"],
});

function lacking(container: unknown): WhyUnfit {
  return (node, traits) => {
    if (traits === undefined) return `${node} is not a simulated container or pod; remove "container"`;
    if (container === "any" || traits.names.some((name) => name === container)) return undefined;
    return `${node} has no container "${container}" that keeps running; expected one of ${[...traits.names, "any"].join(", ")}`;
  };
}

/** With `container`, targets such as "any" choose among the servers that have it. */
export const kill: typeof ofProcess = {
  ...ofProcess,
  check(item, cluster) {
    const problems = ofProcess.check(item, cluster);
    if (problems.length > 0 || item["container"] === undefined) return problems;
    return checkFitting(item["kill"] as Target, cluster, lacking(item["container"]), ["container"]);
  },
  draw: (item, cluster) =>
    ofProcess.draw(item, item["container"] === undefined ? cluster : amongFitting(cluster, lacking(item["container"]))),
};
