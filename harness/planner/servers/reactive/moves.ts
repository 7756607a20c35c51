/**
 * The moves of a reactive run. A cluster repairs most of what one fault has done, so each move begins at the moment at which the last has ended.
 * An outage stays in place when its move returns, and ends as the next one begins.
 */

import type { NodeId } from "../../../protocol.ts";
import { directedOperation, directedTimeoutMs } from "../../../workloads/servers/maintenance.ts";
import { crash, crashesOf, linksBetween, type Outage, takeOut } from "./outages.ts";
import type { Depth, Scene } from "./scene.ts";
import { isPod, longestStopOf, orderlyStopOf, podAloneUs, startCutUs, stopWordOf } from "./stops.ts";

export interface Move {
  readonly weight: number;
  /** It only prepares the next move, and counts towards the length of a run only if it lasts longer than an ordinary move. */
  readonly isPrelude?: true;
  /** A scenario that does not tolerate this fault has no such move, and generates no weight for it. */
  readonly needs?: string;
  /** It occurs only in the runs that repeat it. */
  readonly isOnlyRepeated?: true;
  /** Default: always. */
  applies?(scene: Scene): boolean;
  /** `pickOutage`: one of the run's kinds of outage that these servers may get. */
  play(scene: Scene, pickOutage: (nodes: readonly NodeId[]) => Outage): void;
}

type PickOutage = Parameters<Move["play"]>[1];

/** The rounds at which a recovery has begun but not yet spread. The second is usually a new leader's first message. */
export const earlyDepths = [1, 2, 2, 3];
const maxDepth = 5;
const requestsInStall = 32;
const writesInSplit = 3;
const roundsAfterRecreation = 4;
const exitPollUs = 50_000;

export const moves = {
  /** An outage that lasts until the others serve again. */
  failover: {
    weight: 10,
    play: (scene, pick) => outage(scene, pick, undefined),
  },
  /** An outage that ends at a message of the election or recovery that follows; its sender is often the next to be out. */
  interrupt: {
    weight: 10,
    play: (scene, pick) => outage(scene, pick, depthOf(scene)),
  },
  /** Two recoveries in a row are interrupted, the second at a later message, and a third completes. */
  cascade: {
    weight: 10,
    isOnlyRepeated: true,
    play: cascade,
  },
  /** A crash with an immediate restart, mostly of the server that has just sent something. */
  restart: {
    weight: 14,
    isPrelude: true,
    applies: (scene) => crashesOf(scene, scene.members[0]!).length > 0,
    play: restart,
  },
  /** No server hears another for a while, so that several compete. */
  compete: {
    weight: 2,
    isPrelude: true,
    applies: (scene) => scene.allows("hold"),
    play: compete,
  },
  /** The messages on one link arrive only after the next few moves. */
  stale: {
    weight: 2,
    isPrelude: true,
    applies: (scene) => scene.allows("hold"),
    play: holdOneLink,
  },
  /** Any other tolerated fault of networks or clocks is in effect during the next move. */
  other: {
    weight: 5,
    isPrelude: true,
    applies: ({ plan }) => plan.others.length > 0,
    play: otherFault,
  },
  /** A server misses many writes, and is stopped, terminated or cut off again while it catches up. */
  "catch-up": {
    weight: 2,
    play: catchUp,
  },
  /** A second outage begins during the first. */
  overlap: { weight: 2, play: overlap },
  /** Maintenance goes to a server that was just cut off, or to the new leader. */
  maintain: {
    weight: 2,
    applies: ({ requests }) => requests.has("maintenance"),
    play: maintain,
  },
  /** A membership change is requested just before or after an outage begins. */
  reconfigure: {
    weight: 10,
    applies: mayReconfigure,
    play: reconfigure,
  },
  /** The syncs of a server stall for longer than a failover and then resume; it may exit on purpose meanwhile, as after a disk error. */
  stall: {
    weight: 1,
    applies: (scene) => scene.allows("slow-sync"),
    play: stall,
  },
  /** A container is recreated, and mostly cut off for the first seconds of its start; it then gets requests. */
  recreate: {
    weight: 10,
    needs: "recreate",
    play: recreate,
  },
} as const satisfies Readonly<Record<string, Move>>;

/** The first outage of a run is that of the leader, and lasts for a whole failover. */
export function deposeLeader(scene: Scene, pickOutage: PickOutage): void {
  const { plan, members, requests } = scene;
  const leader =
    [requests.leader, plan.leader].find((node) => node !== undefined && members.includes(node)) ?? scene.chooseTarget();
  const fromUs = scene.stage.nowUs;
  if (plan.beginsWithSplit && scene.allows("partition")) {
    takeOut(scene, [leader], { word: "partition", links: "both" }, plan.proxies);
    // Its successor will lack any write that it acknowledges now.
    for (let left = writesInSplit; left > 0; left--) scene.askAndWait(leader, "write");
  } else beginOutage(scene, pickOutage, leader);
  const server = scene.awaitService();
  // The other shards serve all along, so a response does not show that the failover is over.
  if (plan.hasShards) scene.wait(Math.max(0, fromUs + plan.failoverUs - scene.stage.nowUs));
  work(scene, server);
}

function depthOf({ chance, habit }: Scene): Depth {
  if (habit !== undefined && chance.odds(33)) return habit;
  return { nth: chance.between(1, maxDepth), isOfSecond: habit === undefined && chance.odds(25) };
}

/** Takes out one server, or sometimes a larger minority with it, and gives it work that the others do not see. Returns that server. */
function beginOutage(scene: Scene, pickOutage: PickOutage, target = scene.chooseTarget()): NodeId {
  const { chance, plan } = scene;
  const peers = plan.groups.find((group) => group.includes(target))?.filter((node) => scene.members.includes(node)) ?? [];
  const companions = scene.takesOutSeveral && chance.odds(70) ? Math.floor((peers.length - 1) / 2) - 1 : 0;
  const others = peers.filter((node) => node !== target);
  const nodes = [target, ...chance.some(others, Math.max(0, companions))];
  takeOut(scene, nodes, pickOutage(nodes));
  const count = scene.isWorthAsking(target) ? chance.pick([0, 1, 1, 2, 3]) : 0;
  for (let i = 0; i < count; i++) scene.ask(target, chance.odds(15) ? "read" : "write");
  const [returned] = scene.returned;
  if (returned !== target && scene.isWorthAsking(returned) && chance.odds(50)) scene.ask(returned, "read");
  return target;
}

/** An outage that ends when the others serve, or at a round of their reaction. */
function outage(scene: Scene, pickOutage: PickOutage, depth: Depth | undefined): void {
  beginOutage(scene, pickOutage);
  work(scene, scene.awaitService(depth));
}

/** Unfinished recoveries leave conflicting states. The conflict shows only when a later recovery completes without one of those servers. */
function cascade(scene: Scene, pickOutage: PickOutage): void {
  const { chance } = scene;
  const first = chance.pick(earlyDepths);
  for (const nth of [first, chance.between(first + 1, maxDepth)]) {
    outage(scene, pickOutage, { nth, isOfSecond: false });
    scene.endOutage();
  }
  outage(scene, pickOutage, undefined);
}

/** The majority has acknowledged a write at `server`, which those that are out have missed. */
function work(scene: Scene, server: NodeId | undefined): void {
  if (server === undefined) return;
  const { chance, out } = scene;
  if (scene.isWorthAsking(out[0]) && chance.odds(80)) scene.ask(out[0], "read");
  // The timers of those that are out expire meanwhile.
  if (chance.odds(35)) scene.wait(scene.upTo(1.5));
  // The next move then begins at an acknowledgement, before anything is repaired.
  if (chance.odds(65)) {
    scene.askAndWait(server, "write", chance.between(0, 2));
    return;
  }
  scene.askAndWait(server, "read");
  if (chance.odds(50)) return;
  // Or it begins in the middle of a write.
  scene.ask(scene.isWorthAsking(undefined) ? chance.pick(scene.members) : server, "write");
  scene.wait(chance.between(1, Math.ceil(1.5 * scene.plan.roundTripUs)));
}

function restart(scene: Scene): void {
  const { chance, members, interrupted, plan } = scene;
  const writers = members.filter((node) => plan.writers.includes(node));
  const pool = writers.length > 0 && chance.odds(90) ? writers : members;
  const one = interrupted !== undefined && chance.odds(70) ? interrupted.from : chance.pick(pool);
  const words = crashesOf(scene, one);
  if (words.length === 0) return;
  const word = chance.pick(words);
  const nodes = chance.odds(15) ? members.filter((node) => scene.allows(word, node)) : [one];
  for (const end of nodes.map((node) => crash(scene, word, node))) end();
  if (!chance.odds(60) || !scene.allows("hold")) return;
  // No message is lost to the restart, so the others do not notice it.
  scene.setOut(nodes);
  scene.untilEnd(scene.begin("hold", { links: linksBetween(members, members) }));
  scene.awaitStart(nodes, nodes.some((node) => isPod(plan, node)) ? podAloneUs : undefined);
  if (chance.odds(50)) scene.ask(one, chance.odds(30) ? "read" : "write");
}

/** Start scripts and init containers choose a role from what the other servers respond. Requests then show a second primary. */
function recreate(scene: Scene): void {
  const { chance, plan, stage } = scene;
  const candidates = scene.members.filter((node) => scene.allows("recreate", node) && stage.isUp(node));
  if (candidates.length === 0) return;
  const node = chance.pick(candidates);
  const end = scene.begin("recreate", orderlyStopOf(plan, "recreate", node));
  // A fault that is ended before its process has exited would not be repeated by the plan.
  const untilUs = stage.nowUs + 2 * (longestStopOf(plan, [node]) + exitPollUs);
  while (!stage.isDown(node) && !stage.isUp(node) && stage.nowUs < untilUs) scene.wait(exitPollUs);
  const isCutOff = scene.allows("partition") && chance.odds(75);
  if (isCutOff) takeOut(scene, [node], { word: "partition", links: "both" });
  end();
  if (isCutOff) scene.wait(chance.between(startCutUs.min, startCutUs.max));
  if (isCutOff && stage.isReady(node)) scene.askAndWait(node, "write");
  scene.endOutage();
  scene.awaitStart([node]);
  for (let left = roundsAfterRecreation; left > 0; left--) {
    scene.askAndWait(node, "write");
    scene.askAndWait(scene.requests.leader ?? chance.pick(scene.members), "write");
    scene.askAndWait(node, "read");
  }
}

function compete(scene: Scene): void {
  const { chance, members } = scene;
  const word = scene.allows("partition") && chance.odds(33) ? "partition" : "hold";
  scene.setOut(members);
  scene.untilEnd(scene.begin(word, { links: linksBetween(members, members) }));
  if (chance.odds(50)) scene.ask(scene.requests.leader, "write");
  scene.wait(scene.upTo(1.5));
}

function holdOneLink(scene: Scene): void {
  const { chance, interrupted, members, plan } = scene;
  const from = interrupted?.from ?? chance.pick(members);
  const to = interrupted?.to ?? chance.pick(members.filter((node) => node !== from));
  const forUs = Math.min(scene.upTo(3), plan.longestOutageUs ?? Number.POSITIVE_INFINITY);
  scene.begin("hold", { links: linksBetween([from], [to], "out") }, forUs);
}

function otherFault({ chance, plan, stage }: Scene): void {
  stage.begin(chance.pick(plan.others));
}

/** A server misses so much that it may need a snapshot, and is stopped or cut off again while it catches up. */
function catchUp(scene: Scene, pickOutage: PickOutage): void {
  const { chance, stage, requests, plan } = scene;
  const target = beginOutage(scene, pickOutage, chance.pick(scene.members));
  const server = scene.awaitService();
  if (server === undefined) return;
  for (let left = chance.between(2, 6); left > 0; left--) scene.askAndWait(server, "write", 3);
  if (chance.odds(50)) scene.askAndWait(server, "maintenance");
  if (requests.facts.recyclesLog === true && chance.odds(50)) {
    const id = requests.perform(() => server, directedOperation("recycle-log", { server: target }));
    scene.wait(1_000 * directedTimeoutMs, () => id === undefined || requests.responses.has(id));
  }
  scene.endOutage();
  scene.awaitStart([target]);
  const { traffic } = requests;
  const nth = chance.between(1, maxDepth);
  const reached = (): (typeof traffic.reaction)[number] | undefined =>
    traffic.reaction.find((round) => round.to === target && round.nth >= nth);
  traffic.reset();
  scene.wait(scene.failoverUs, () => reached() !== undefined);
  scene.interrupted = reached();
  const victim = chance.odds(70) ? target : (scene.interrupted?.from ?? server);
  const word = scene.allows("recreate", victim) && chance.odds(50) ? "recreate" : stopWordOf(plan, victim);
  if (!scene.allows(word, victim) || !stage.isUp(victim) || chance.odds(50)) return;
  scene.wait(chance.between(1, plan.roundTripUs));
  scene.begin(word, orderlyStopOf(plan, word, victim), 1);
}

/** A second outage begins during the first, when the others are in the middle of their reaction. Then only the first server returns. */
function overlap(scene: Scene, pickOutage: PickOutage): void {
  beginOutage(scene, pickOutage);
  const server = scene.awaitService(depthOf(scene));
  const second = scene.interrupted?.from ?? server;
  if (second === undefined || !scene.others.includes(second)) return;
  beginOutage(scene, pickOutage, second);
  scene.wait(scene.upTo(1.5));
}

function maintain(scene: Scene, pickOutage: PickOutage): void {
  const target = beginOutage(scene, pickOutage);
  const isEarly = scene.chance.odds(60);
  if (isEarly) scene.ask(target, "maintenance");
  const server = scene.awaitService();
  if (!isEarly) scene.ask(server, "maintenance");
  work(scene, server);
}

/** The membership changes that can be requested now. A server that was removed never comes back. */
function changesOf(scene: Scene): { readonly addable: NodeId[]; readonly removable: NodeId[] } {
  const { members, plan, stage } = scene;
  const removable = members.filter((node) => stage.standingOf(node) === "member" && scene.allows("remove-server", node));
  return {
    addable: scene.allows("add-server") ? plan.spares.filter((node) => stage.standingOf(node) === "spare") : [],
    removable: removable.length > plan.minMembers ? removable : [],
  };
}

function mayReconfigure(scene: Scene): boolean {
  const { addable, removable } = changesOf(scene);
  return addable.length > 0 || removable.length > 0 || scene.allows("remove-others");
}

function requestChange(scene: Scene): void {
  const { chance, plan } = scene;
  const { addable, removable } = changesOf(scene);
  if (addable.length > 0 && (removable.length === 0 || chance.odds(50)))
    scene.begin("add-server", { nodes: [chance.pick(addable)], rejoins: false });
  else if (removable.length > 0) scene.begin("remove-server", { nodes: [chance.pick(removable)], min: plan.minMembers });
}

/** A membership change is requested just before or after an outage begins, so that it reaches a leader which cannot complete it. */
function reconfigure(scene: Scene, pickOutage: PickOutage): void {
  const { chance, plan } = scene;
  // The operator asks the server that seems to lead, as one that was just cut off still does.
  if (scene.awaitService() === undefined) return;
  const when = chance.pick(["before", "after", "after", "served"]);
  if (when === "before") {
    requestChange(scene);
    scene.wait(chance.between(1, 2 * plan.roundTripUs));
  }
  const { leader } = scene.requests;
  if (when === "after" && leader !== undefined && scene.allows("remove-others", leader) && chance.odds(50)) {
    scene.setOut([leader]);
    scene.untilEnd(scene.begin("remove-others", { nodes: [leader] }));
  } else {
    beginOutage(scene, pickOutage, leader !== undefined && scene.members.includes(leader) ? leader : undefined);
    if (when === "after") requestChange(scene);
  }
  const server = scene.awaitService();
  if (server !== undefined && (when === "served" || chance.odds(50))) requestChange(scene);
  work(scene, server);
}

/** The syncs of a server stall for longer than a failover, and then resume. Its network works meanwhile. */
function stall(scene: Scene): void {
  const { chance, plan, requests } = scene;
  scene.awaitService();
  const target = scene.chooseTarget();
  const extraUs = Math.max(plan.minStallUs, Math.ceil(1.5 * scene.failoverUs)) + scene.upTo(6);
  if (!scene.allows("slow-sync", target) || extraUs > (plan.longestOutageUs ?? extraUs)) return;
  const end = scene.begin("slow-sync", { nodes: [target], extraUs });
  scene.ask(target, "write");
  // One kind of write may undo what another builds up meanwhile, so a stall has only one.
  requests.preferredWrite = requests.writeNames.length > 1 ? chance.pick(requests.writeNames) : undefined;
  keepWorking(scene, target, extraUs, requestsInStall);
  end();
  scene.ask(target, "read");
  keepWorking(scene, target, scene.failoverUs, requestsInStall / 4);
  requests.preferredWrite = undefined;
}

/** Spreads requests over `forUs`. Some go to the stalled server, since no other server may notice anything. */
function keepWorking(scene: Scene, stalled: NodeId, forUs: number, count: number): void {
  const { chance, members } = scene;
  const others = members.filter((node) => node !== stalled);
  for (let left = count; left > 0; left--) {
    const isForOthers = others.length > 0 && chance.odds(50);
    scene.ask(chance.pick(isForOthers ? others : members), chance.odds(33) ? "read" : "write");
    scene.wait(forUs / count);
  }
}
