/** close, hide and offline: what a person or the network does to the tabs of a browser. The fault `terminate` reloads a tab. */

import * as fc from "fast-check";
import { z } from "zod";
import type { NodeId } from "../../protocol.ts";
import type { FaultTarget } from "../../sim/model/fault-target.ts";
import { downTimes, waitForCrash } from "../crash.ts";
import type { Cluster, Params, Problem } from "../fault.ts";
import { type NodeFaultKind, nodeFault, onEach } from "../node-fault.ts";
import { checkTarget, generateTarget, parseTarget, requireValid, type Target } from "../target.ts";

/** The cluster in which targets such as "any" choose among the tabs. */
function amongTabs(cluster: Cluster): Cluster {
  if (cluster.profiles === undefined) return cluster;
  const tabs = Object.values(cluster.profiles).flat();
  return { ...cluster, unharmed: cluster.servers.flatMap(({ id }) => (tabs.includes(id) ? [] : id)) };
}

function checkTabs(word: string, value: Target, cluster: Cluster): readonly Problem[] {
  const tabs = cluster.profiles && Object.values(cluster.profiles).flat();
  const refuse = (found: string): Problem[] => [
    {
      path: [word],
      code: "does-not-go-together",
      message: `${word} applies only to the tabs of a role with \`page\`, and ${found}; write another fault, such as pause or partition`,
    },
  ];
  if (tabs?.length === 0) return refuse("this system has none");
  const problems = checkTarget(value, amongTabs(cluster), [word]);
  if (problems.length > 0 || tabs === undefined) return problems;
  const choice = requireValid(parseTarget(value, amongTabs(cluster)));
  const other = "pool" in choice ? choice.pool.find((node) => !tabs.includes(node)) : undefined;
  return other === undefined ? [] : refuse(`${other} is none`);
}

/** A fault whose targets are tabs. A selector may name another node, which is left alone. */
function tabFault<const W extends string, Item extends object = object, Own extends Params = Params>(
  kind: NodeFaultKind<W, Item, Own>,
): ReturnType<typeof nodeFault<W, Item, Own>> {
  return nodeFault<W, Item, Own>({
    examples: ["any", "tab1", "profile1"],
    ...kind,
    traits: { ...kind.traits, needsTabs: true },
    checkTarget: (value, cluster) => checkTabs(kind.word, value, cluster),
    generateTarget: (value, cluster) => generateTarget(value, amongTabs(cluster)),
    begin(world, id, nodes, own, forUs) {
      const tabs = nodes.filter((node) => world.browsers?.tabsBeside(node).includes(node));
      return kind.begin(world, id, tabs, own, forUs);
    },
  });
}

export const hide = tabFault({
  word: "hide",
  doc: "A person turns away from a tab. It gets no more operations, and is hidden 100 ms later. It then gets no animation frames, and most of its timers run once a second, or after five minutes once a minute.",
  effect: "a tab was hidden",
  whose: "who is hidden",
  begin: (world, id, nodes) =>
    onEach(
      nodes,
      (node) => world.browsers!.setHidden(id, node, true, () => world.effect(id)),
      (node) => world.browsers!.setHidden(id, node, false),
    ),
});

export const offline = tabFault({
  word: "offline",
  doc: "The profile of a tab loses its network, and the browser notices: its tabs get the event offline, their connections break, and their requests fail at once. For an outage that it does not notice, use a partition.",
  effect: "a profile went offline",
  whose: "whose profile goes offline",
  traits: { isolatesNode: true },
  begin(world, id, nodes) {
    const tabs = [...new Set(nodes.flatMap((node) => world.browsers!.tabsBeside(node)))];
    const others = world.servers.filter((node) => !tabs.includes(node));
    const links = tabs.flatMap((tab) =>
      others.flatMap((other) => [
        { from: tab, to: other },
        { from: other, to: tab },
      ]),
    );
    for (const link of links) world.cut(id, link);
    for (const tab of tabs) world.browsers!.setOffline(id, tab, true);
    if (tabs.length > 0) world.effect(id);
    return () => {
      for (const link of links) world.uncut(id, link);
      for (const tab of tabs) world.browsers!.setOffline(id, tab, false);
    };
  },
});

interface CloseOptions {
  readonly reopen?: boolean | undefined;
}

export const close = tabFault<"close", CloseOptions, { readonly staysClosed?: true }>({
  word: "close",
  doc: "A tab is closed in order, with its page events. It is opened again later as a new tab, with an empty sessionStorage.",
  effect: "a tab was closed",
  whose: "who is closed",
  forFrom: "effect",
  traits: { stopsNode: "repeatedly" },
  options: {
    reopen: z
      .boolean()
      .describe("false: it stays closed, even after the heal, unless it is the last tab of its profile (default: true)")
      .optional(),
  },
  usualForUs: downTimes,
  draw: (item) => fc.constant(item.reopen === false ? { staysClosed: true } : {}),
  explicit: ({ staysClosed }) => (staysClosed ? { reopen: false } : {}),
  milder: ({ staysClosed }) => (staysClosed ? [{}] : []),
  waitUs: waitForCrash,
  begin(world, id, nodes, { staysClosed }, forUs) {
    const undos = nodes.map((node) => closeOne(world, id, node, staysClosed === true, forUs));
    return () => {
      for (const undo of undos) undo();
    };
  },
});

function closeOne(world: FaultTarget, id: string, node: NodeId, staysClosed: boolean, forUs: number | undefined): () => void {
  let isDown = false;
  const reopen = (): void => {
    if (isDown) world.restart(id, node, "process");
    isDown = false;
  };
  const onEnded = (isOwn: boolean): void => {
    isDown = isOwn;
    if (forUs !== undefined) world.later(forUs, reopen);
  };
  if (!world.terminate(id, node, undefined, onEnded)) return reopen;
  const browsers = world.browsers!;
  browsers.close(node);
  if (staysClosed && browsers.tabsBeside(node).some((other) => other !== node && world.isGone?.(other) !== true))
    world.abandon(id, node, "stopped");
  return reopen;
}
