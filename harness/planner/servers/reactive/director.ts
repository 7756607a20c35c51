/** Directs a reactive run: a chain of short outages, each of which ends when the cluster has reacted. */

import type { NodeId } from "../../../protocol.ts";
import type { ReactivePlan } from "../../../worlds/scenario.ts";
import type { Director } from "../../../worlds/servers/stage.ts";
import { Chance } from "../../common/chance.ts";
import { disruptionDirector } from "./disruptions/director.ts";
import { loseServer } from "./lose-server.ts";
import { deposeLeader, earlyDepths, type Move, moves } from "./moves.ts";
import { type Outage, outages } from "./outages.ts";
import { type ClientFacts, Requests } from "./requests.ts";
import { Scene } from "./scene.ts";

/** A bug may need the same move several times in a row. So in some runs one move has this many times its weight. */
const repeatedWeight = 40;
/** An ordinary move lasts this many failover times. A longer one counts as several moves, and a shorter one as a part of one. */
export const failoversPerMove = 1.3;
const shortestMove = 0.5;

export function directorOf(plan: ReactivePlan, facts: ClientFacts): Director {
  if (plan.disruptions !== undefined) return disruptionDirector(plan, facts);
  return (stage, operations) => {
    const scene = new Scene(
      stage,
      plan,
      new Requests(stage, facts, operations, plan.proxies, plan.stores),
      new Chance("reactive", plan.seed),
    );
    const server = scene.awaitService();
    for (let left = plan.firstWrites; left > 0 && server !== undefined; left -= 2) scene.askAndWait(server, "write", 2);
    // The usual messages become known.
    scene.wait(scene.failoverUs / 2);
    disturbNetwork(scene);
    playMoves(scene);
    if (plan.losses !== undefined) loseServer(scene, plan.losses);
    return { failovers: scene.failovers };
  };
}

function weighted<Choice>(chance: Chance, choices: readonly Choice[], weightOf: (choice: Choice) => number): Choice {
  let left = chance.between(0, choices.reduce((sum, choice) => sum + weightOf(choice), 0) - 1);
  for (const choice of choices) {
    left -= weightOf(choice);
    if (left < 0) return choice;
  }
  return choices[0]!;
}

/** Some runs have late copies of datagrams, or late packets, throughout. */
function disturbNetwork(scene: Scene): void {
  const { chance, plan } = scene;
  const everywhere = { nodes: plan.servers, direction: "both", clients: false };
  if (chance.odds(30) && scene.allows("duplicate"))
    scene.begin("duplicate", { ...everywhere, ppm: chance.between(50_000, 300_000), lateUs: Math.min(5_000_000, scene.upTo(3)) });
  if (chance.odds(50) && scene.allows("slow-lane")) {
    const extraUs = chance.odds(50) ? chance.between(1, 30_000) : Math.min(1_000_000, scene.upTo(1));
    scene.begin("slow-lane", { ...everywhere, ppm: chance.between(20_000, 220_000), extraUs });
  }
}

/** Each run has only some kinds of outage, and its own weights of the moves, as in swarm testing. */
function playMoves(scene: Scene): void {
  const { chance, plan, requests } = scene;
  const allowed = outages.filter(({ word }) => scene.allows(word));
  const isRepetitive = plan.repeatedMove !== undefined;
  if (isRepetitive) scene.habit = { nth: chance.pick(earlyDepths), isOfSecond: false };
  const some = allowed.filter(({ links }) => (isRepetitive ? links === "both" && chance.odds(80) : chance.odds(50)));
  // A restart of a real server may cost as much as many outages.
  const costOf = ({ word, links }: Outage): number => (links === undefined && word !== "pause" ? plan.restartCost : 1);
  const pickOutage = (nodes: readonly NodeId[]): Outage => {
    const fits = ({ word, links }: Outage): boolean => links !== undefined || nodes.every((node) => scene.allows(word, node));
    const choices = some.some(fits) ? some.filter(fits) : allowed.filter(fits);
    return weighted(chance, choices, (outage) => Math.ceil((100 * outage.weight) / costOf(outage)));
  };
  const weights = new Map<Move, number>();
  for (const [name, move] of Object.entries<Move>(moves)) {
    if (move.needs !== undefined && !scene.allows(move.needs)) continue;
    if (move.isOnlyRepeated && name !== plan.repeatedMove) continue;
    const factor = move === moves.failover || move === moves.interrupt ? 1 : chance.between(0, 2);
    const share = name === plan.repeatedMove ? repeatedWeight : factor;
    weights.set(
      move,
      Math.ceil((100 * share * move.weight) / (move === moves.restart || move === moves.recreate ? plan.restartCost : 1)),
    );
  }
  if (scene.members.length > 1) deposeLeader(scene, pickOutage);
  let move: Move = moves.failover;
  scene.takesOutSeveral = chance.odds(70);
  for (let left = plan.moveCount - 1; left > 0 && !requests.isExhausted && scene.members.length > 1;) {
    const next = [...weights.keys()].filter((one) => (one.applies?.(scene) ?? true) && (one !== move || !one.isPrelude));
    move = weighted(chance, next, (one) => weights.get(one)!);
    scene.endOutage();
    const fromUs = scene.stage.nowUs;
    move.play(scene, pickOutage);
    const length = (scene.stage.nowUs - fromUs) / (failoversPerMove * scene.failoverUs);
    if (move.isPrelude !== true || length > 1) left -= Math.max(shortestMove, length);
  }
}
