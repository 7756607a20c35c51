/** Containers are recreated while clients work. A new one may take minutes to get ready, so the workload is spread over that time. */

import { dependentsParam } from "../../../faults/servers/containers.ts";
import type { NodeId } from "../../../protocol.ts";
import { usualGraceUs } from "../../../sim/model/fault-target.ts";
import { stretched } from "../operations.ts";
import { startCutUs } from "../reactive/stops.ts";
import { type Draft, isCut } from "./draft.ts";

/** With a longer start, a run has only one round, in µs. */
const slowStartUs = 20_000_000;
const maxDowntimeUs = 1_000_000;

export function recreations(draft: Draft): void {
  const { app, chance, context, turn } = draft;
  const { nodes } = app.targets["recreate"]!;
  const startUs = context.startUpUs();
  const rounds = startUs > slowStartUs ? 1 : chance.between(1, 3);
  const stopUs = Math.max(...nodes.map((node) => context.containers?.get(node)?.longestStopUs ?? usualGraceUs));
  const roundUs = stopUs + maxDowntimeUs + startCutUs.max + startUs;
  const fromUs = draft.share(20, 35);
  draft.multiplyOperations(2);
  draft.plan = stretched(draft.plan, fromUs, rounds * roundUs);
  // The first run has a server that does not lead, if there is one.
  const inTurn = nodes.toSorted((a, b) => Number(a === app.replication?.leader) - Number(b === app.replication?.leader));
  for (let round = 0; round < rounds; round++) {
    const atUs = fromUs + round * roundUs;
    if (round > 0) recreate(draft, chance.odds(25) ? nodes : [chance.pick(nodes)], atUs, chance.odds(50));
    else if (turn % 4 === 3) recreate(draft, nodes, atUs, false);
    else recreate(draft, [inTurn[(turn - Math.floor(turn / 4)) % nodes.length]!], atUs, turn === 0 || chance.odds(60));
  }
}

/** `isCutOff`: the first of the new containers reaches no other server while it starts. */
function recreate(draft: Draft, nodes: readonly NodeId[], atUs: number, isCutOff: boolean): void {
  const { app, chance } = draft;
  const node = nodes[0]!;
  const item = draft.items(({ recreatesNode }) => recreatesNode)[0]!;
  const params = { nodes, ...dependentsParam(nodes, (one) => draft.context.containers?.get(one)) };
  draft.add({ item, params }, atUs, chance.between(1, maxDowntimeUs));
  if (!isCutOff || !app.meets.peers) return;
  // A second primary misleads only the clients that reach it.
  const cuts = draft.items(isCut).filter((cut) => Object(cut.item).clients === "keep");
  const moment = { place: "after", what: "restart", by: node, nth: 1, fromUs: atUs } as const;
  draft.add(draft.aim(node, cuts), moment, chance.between(startCutUs.min, startCutUs.max));
}
