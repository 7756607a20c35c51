/** The ways in which a reactive run keeps servers from the others. */

import { formatLink } from "../../../faults/links.ts";
import type { NodeId } from "../../../protocol.ts";
import type { Scene } from "./scene.ts";
import { orderlyStopOf } from "./stops.ts";

export interface Outage {
  /** The word of its fault. */
  readonly word: string;
  readonly weight: number;
  /** For a fault of links: which are affected. "bridge": only those with one of the others. */
  readonly links?: "both" | "in" | "out" | "bridge";
}

/** A hold delivers the messages later, when they are stale. */
export const outages: readonly Outage[] = [
  { word: "partition", weight: 3, links: "both" },
  { word: "partition", weight: 1, links: "in" },
  { word: "partition", weight: 1, links: "out" },
  { word: "partition", weight: 1, links: "bridge" },
  { word: "hold", weight: 4, links: "both" },
  { word: "hold", weight: 1, links: "in" },
  { word: "hold", weight: 1, links: "out" },
  { word: "pause", weight: 1 },
  { word: "kill", weight: 1 },
  { word: "power-cut", weight: 1 },
  { word: "crash", weight: 2 },
  { word: "recreate", weight: 3 },
];

/** The faults that restart a process. A power cut and a new container lose more, so they come twice. */
const crashes = ["kill", "power-cut", "power-cut", "crash", "recreate", "recreate"];

/** Both directions between each of `some` and each of `others`, or only one of them. */
export function linksBetween(some: readonly NodeId[], others: readonly NodeId[], way: Outage["links"] = "both"): string[] {
  const pairs = some.flatMap((from) => others.filter((to) => to !== from).map((to) => ({ from, to })));
  const outward = way === "in" ? [] : pairs.map(formatLink);
  const inward = way === "out" ? [] : pairs.map(({ from, to }) => formatLink({ from: to, to: from }));
  return [...new Set([...outward, ...inward])];
}

/** The crashes that this server may get. */
export function crashesOf(scene: Scene, node: NodeId): string[] {
  return crashes.filter((word) => scene.allows(word, node));
}

/** Stops a server, and returns the function that starts it again. Its clients then do not wait for their timeouts. */
export function crash(scene: Scene, word: string, node: NodeId): () => void {
  if (!scene.stage.isUp(node)) return () => {};
  // The platform starts the new container as soon as the old one has ended.
  if (word === "recreate") return scene.begin(word, orderlyStopOf(scene.plan, word, node), 1);
  const isOfSeveral = word === "kill" && (scene.plan.containers?.[node]?.names.length ?? 1) > 1;
  const container = isOfSeveral && scene.chance.odds(40) && { container: "any" };
  const resets = word === "power-cut" && scene.allows("disconnect");
  return scene.begin(word, { nodes: [node], disk: "keep", ...container, ...(resets && { resetsClients: true }) });
}

/** Keeps these servers from the others until the outage ends. Clients still reach them, so that they can be misled, and so do the proxies in `spared`. */
export function takeOut(
  scene: Scene,
  nodes: readonly NodeId[],
  { word, links }: Pick<Outage, "word" | "links">,
  spared = scene.chance.odds(70) ? scene.plan.proxies : [],
): void {
  const { plan, chance } = scene;
  scene.setOut([...scene.out, ...nodes]);
  const peers = [...plan.servers, ...plan.proxies].filter((node) => !nodes.includes(node) && !spared.includes(node));
  if (peers.length === 0) return;
  if (links !== undefined) {
    const cutOff = links === "bridge" ? [chance.pick(peers)] : peers;
    scene.untilEnd(scene.begin(word, { links: linksBetween(nodes, cutOff, links) }));
  } else if (word === "pause") scene.untilEnd(scene.begin(word, { nodes }));
  else for (const node of nodes) scene.untilEnd(crash(scene, word, node));
  // Otherwise the senders would wait for their next retransmission.
  if ((word !== "partition" && word !== "power-cut") || !plan.usesTcp || !scene.allows("disconnect") || !chance.odds(50)) return;
  const connections = nodes.flatMap((node) => peers.map((peer) => `${node} <-> ${peer}`));
  scene.untilEnd(() => void scene.begin("disconnect", { connections, heard: "both" }));
}
