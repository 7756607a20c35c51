/** Divides the samples of V8's profiler by whose code was running. */

import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { pathToFileURL } from "node:url";

interface Profile {
  readonly nodes: readonly { readonly id: number; readonly callFrame: { readonly functionName: string; readonly url: string } }[];
  readonly samples: readonly number[];
}

export const owners = ["library", "seedquake", "garbage collection", "Node.js"] as const;
export type Owner = (typeof owners)[number];

/** Each owner's share of the samples in which a thread was not idle. `profiles`: the folder of --cpu-prof-dir. The project's glue counts as library. */
export function sharesOf(profiles: string, project: string): Record<Owner, number> {
  const projectUrl = pathToFileURL(project).href;
  const ownerOf = ({ functionName, url }: Profile["nodes"][number]["callFrame"]): Owner | undefined => {
    if (functionName === "(idle)") return undefined;
    if (functionName === "(garbage collector)") return "garbage collection";
    if (url.startsWith(projectUrl) || url.startsWith(project)) return "library";
    return url === "" || url.startsWith("node:") ? "Node.js" : "seedquake";
  };
  const sampled = readdirSync(profiles).flatMap((name) => {
    const { nodes, samples } = JSON.parse(readFileSync(join(profiles, name), "utf8")) as Profile;
    const byId = new Map(nodes.map(({ id, callFrame }) => [id, ownerOf(callFrame)]));
    return samples.flatMap((id) => byId.get(id) ?? []);
  });
  const shareOf = (owner: Owner): number => sampled.filter((one) => one === owner).length / sampled.length;
  return Object.fromEntries(owners.map((owner) => [owner, shareOf(owner)])) as Record<Owner, number>;
}
