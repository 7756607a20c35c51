/** The sections of a story that show which goroutines or threads wait on a node that is silent or deadlocked. */

import type { TracedRun } from "../../../run/run.ts";
import type { GoroutineGroup, NodeGoroutines } from "../../../sim/servers/goroutines.ts";
import { sectionLines } from "../../cause/sections.ts";
import type { Section } from "../../cause/stall/index.ts";
import { withoutImportPath } from "../../words/events.ts";
import { count, visible } from "../../words/text.ts";
import { fileWidth } from "../../words/wrap.ts";
import { withContainer } from "../words/containers.ts";

const max = { nodes: 2, frames: 3, names: 4, lines: 15 } as const;

/** The nodes whose goroutines belong in the story, those with a deadlock first. `suspect`: the node that a stall is blamed on. */
function shownNodes({ goroutines = [], violation }: TracedRun, suspect: string | undefined): NodeGoroutines[] {
  // A deadlock explains why other nodes wait.
  const hasDeadlock = goroutines.some(({ cycle }) => cycle.length > 0);
  // Idle threads say nothing about a server that is only in the wrong role.
  const hasWrongRoles =
    violation?.data?.["responds"] === true || (violation?.lostPrimary !== undefined && violation.waitsIn === undefined);
  const isSilent = (node: string): boolean =>
    !hasDeadlock && !hasWrongRoles && (suspect === undefined ? violation?.check === "liveness" : node === suspect);
  const mayHang = !hasWrongRoles && (violation?.code === "cannot-start" || violation?.check === "liveness");
  const named = mayHang ? violation.data?.["node"] : undefined;
  const suspects = goroutines
    .filter(({ node, cycle, hasDied }) => cycle.length > 0 || hasDied || node === named || isSilent(node))
    .toSorted(
      (a, b) => Number(b.cycle.length > 0) - Number(a.cycle.length > 0) || Number(b.node === named) - Number(a.node === named),
    );
  // A node that waits for a response is only half of the story.
  const awaited = suspects.slice(0, 1).flatMap(({ groups }) => groups.flatMap(({ awaitedPeers = [] }) => awaitedPeers));
  const peers = hasDeadlock ? [] : goroutines.filter(({ node }) => awaited.includes(node));
  const all = [...new Set([...suspects.slice(0, 1), ...peers, ...suspects])];
  // Any container of a pod may be the one that is stuck.
  return all.filter(({ node }, i) => i < max.nodes || node === all[0]!.node);
}

function nameOf({ stack: [frame], threads }: GoroutineGroup): string {
  if (frame === undefined) return threads === undefined ? "the standard library" : `the thread ${visible(threads[0]!)}`;
  return frame.line === "" ? visible(frame.name) : `${visible(frame.name)} (${withoutImportPath(frame.line)})`;
}

const nounOf = ({ threads }: GoroutineGroup): string => (threads === undefined ? "goroutine" : "thread");

/** "2 threads (worker-*) wait for a lock in get (main.c:8)" */
function waitOf(group: GoroutineGroup): string {
  const { threads, waits, stack } = group;
  const [who, verb] = [count(group.count, nounOf(group)), group.count === 1 ? "waits" : "wait"];
  if (threads === undefined) return `${who} ${verb} ${waits} in ${nameOf(group)}`;
  // Threads without a name of their own share their last label.
  const isComplete = threads.length <= max.names && (threads.length === group.count || !threads.at(-1)!.includes("#"));
  const names = `${isComplete ? "" : "such as "}${threads.slice(0, max.names).map(visible).join(", ")}`;
  const place = stack.length === 0 ? "" : `${group.isInCall === true ? ", called by" : " in"} ${nameOf(group)}`;
  return `${who} (${names}) ${verb} ${visible(waits)}${place}`;
}

function holdersText({ holders = [], holds }: GoroutineGroup, index: number): string {
  if (holders.length === 0) return "";
  const who = holders.map((holder) => (holder === index ? "itself" : `[${holder + 1}]`)).join(" and ");
  if (holds === "queue") return `; it is queued behind the writer ${who}, which waits for the same lock`;
  return `; the lock is held${holds === "read" ? " for reading" : ""} by ${who}`;
}

function describeGroup(group: GoroutineGroup, index: number): string {
  const { stack, awaitedPeers } = group;
  const callers = stack.slice(1, max.frames).map((frame) => `, called by ${nameOf({ ...group, stack: [frame] })}`);
  const peers = awaitedPeers === undefined ? "" : `; waiting for data from ${awaitedPeers.join(" and ")}`;
  return `[${index + 1}] ${waitOf(group)}${callers.join("")}${holdersText(group, index)}${peers}`;
}

function describeCycle({ groups, cycle, ...place }: NodeGoroutines): string {
  const node = withContainer(place);
  const [first, ...others] = cycle.map((index) => nameOf(groups[index]!));
  if (others.length === 0) return `${node} has a deadlock: ${first} waits for a lock that its own ${nounOf(groups[0]!)} holds.`;
  return `${node} has a deadlock: ${first} waits for ${others.join(", which waits for ")}, which waits for the first.`;
}

function sectionOf({ groups, omitted, ...place }: NodeGoroutines, shown: number): Section {
  const others = groups.slice(shown).reduce((sum, group) => sum + group.count, omitted);
  return {
    title: `${groups[0]?.threads === undefined ? "Goroutines" : "Threads"} of ${withContainer(place)} that wait at the end`,
    lines: [
      ...groups.slice(0, shown).map(describeGroup),
      ...(others === 0 ? [] : [`and ${count(others, `other ${nounOf(groups[0]!)}`)}`]),
    ],
  };
}

/** The sections of as many groups as the story of a server has room for. A cycle is never cut. */
function sectionsOf(nodes: readonly NodeGoroutines[]): Section[] {
  const withGroups = (shown: number): Section[] => nodes.map((one) => sectionOf(one, Math.max(shown, one.cycle.length)));
  let shown = Math.max(0, ...nodes.map(({ groups }) => groups.length));
  while (shown > 1 && sectionLines(withGroups(shown), fileWidth).length > max.lines) shown--;
  return withGroups(shown);
}

export interface GoroutineStory {
  /** The first node with a deadlock, and a sentence on that, which follows the headline. */
  readonly deadlocked?: string;
  readonly sentence?: string;
  readonly sections: readonly Section[];
}

export function goroutineStory(run: TracedRun, suspect: string | undefined): GoroutineStory {
  const nodes = shownNodes(run, suspect);
  const [first] = nodes;
  if (first === undefined || first.cycle.length === 0) return { sections: sectionsOf(nodes) };
  const placesOf = ({ groups, cycle }: NodeGoroutines): string => String(cycle.map((i) => nameOf(groups[i]!)).sort());
  const same = nodes.slice(1).filter((one) => placesOf(one) === placesOf(first));
  return {
    deadlocked: first.node,
    sentence: [describeCycle(first), ...same.map((one) => `${withContainer(one)} has the same.`)].join(" "),
    sections: sectionsOf(nodes.filter((one) => !same.includes(one))),
  };
}
