/** crash: a process dies and comes back later, with its disk or without; at a time, or between two effects of a handler. */

import * as fc from "fast-check";
import { z } from "zod";
import type { NodeId } from "../protocol.ts";
import { below } from "../sim/core/chance.ts";
import type { ActionPlace, CutCondition, FaultTarget, ProcessOnly } from "../sim/model/fault-target.ts";
import { formatUs } from "../text/units.ts";
import { durations } from "../text/units-schema.ts";
import { checkUs, generateBySize, generateUs } from "./amount.ts";
import { type Beyond, beyond, beyondOf, checkTolerated } from "./durable.ts";
import type { Fault, Params, Problem } from "./fault.ts";
import { type NodeFaultKind, nodeFault } from "./node-fault.ts";
import { patienceUs, type Target } from "./target.ts";

const options = {
  disk: z
    .enum(["keep", "wipe"], { error: "expected keep or wipe" })
    .describe(
      "keep (default): synced data survives, and each later write survives or is lost at random; an append may be torn, a record is never half-written; wipe: the disk is empty afterwards",
    )
    .optional(),
  spread: durations
    .describe(
      "several nodes crash at random moments within this time, or within a random time from this range (default: all at once)",
    )
    .optional(),
  beyond,
  clients: z
    .literal("reset", { error: "expected reset" })
    .describe("for an app: the connections of its clients are reset when it is back, so that they do not wait for their timeouts")
    .optional(),
  between: z
    .enum(["handlers", "any", "effects", "persists", "sends"], { error: "expected handlers, any, effects, persists or sends" })
    .describe(
      "when the crash happens. handlers: at once, between two handlers; effects: in the middle of the next handler that has two effects; persists: in the next one that writes to its disk; sends: in the next one that sends; any: like effects, but if no such handler runs within 100ms, the node crashes then. The default is handlers if the item names a moment, and otherwise a random choice of handlers or any",
    )
    .optional(),
  cut: z
    .strictObject({
      handler: z
        .string()
        .regex(/^(start|request|answer|timer .*|(connect|disconnect|order) .+|message( .+)?)$/, {
          error:
            "expected start, request, answer, timer and its name, order and its name, connect or disconnect and the peer, or message and its type, as in message AppendEntries",
        })
        .describe(
          "start, request, answer (of a client), timer or order and its name, connect or disconnect and the peer, or message and its type",
        )
        .meta({ examples: ["message AppendEntries", "timer election"] }),
      after: z
        .int({ error: "expected a count of effects, 0 or more" })
        .min(0)
        .describe("how many of its effects are applied before the crash")
        .optional(),
      actions: z
        .int({ error: "expected a count of effects, 0 or more" })
        .min(0)
        .describe("as `after`, but log lines, facts and goals are not counted")
        .optional(),
      facts: z
        .int({ error: "expected a count of facts, 0 or more" })
        .min(0)
        .describe("with `actions`: how many of the facts and goals that follow them are still recorded (default: all)")
        .optional(),
    })
    .describe(
      "the exact place of the crash: in the next call of this handler, after the given number of effects. Counterexamples count all of them with `after`. Regressions have `actions`, which leaves out log lines, facts and goals; `facts` limits how many of the last two are recorded after them",
    )
    .meta({ examples: [{ handler: "message AppendEntries", after: 1 }] })
    .optional(),
};

const container = z
  .string()
  .describe("which container of a pod dies: its name, or any for a random one (default: its main container)")
  .meta({ examples: ["sentinel", "any"] })
  .optional();

const unsynced = z
  .enum(["lost", "kept"], { error: "expected lost or kept" })
  .describe(
    "lost: every unsynced write is lost, unless the kernel has written it back; kept: none is (default: the seed decides what survives)",
  )
  .optional();

interface Options {
  readonly unsynced?: "lost" | "kept" | undefined;
  readonly disk?: "keep" | "wipe" | undefined;
  readonly spread?: string | undefined;
  readonly beyond?: boolean | undefined;
  readonly clients?: "reset" | undefined;
  readonly between?: "handlers" | "any" | "effects" | "persists" | "sends" | undefined;
  readonly container?: string | undefined;
  readonly cut?: ({ readonly handler: string } & Partial<Record<"after" | "actions" | "facts", number | undefined>>) | undefined;
}

/** The parameters of a planned crash, other than its target. */
type How = Beyond & {
  readonly disk: "keep" | "wipe";
  /** Absent: at once. "any": as "two-effects", but after `soonUs` at the latest. A place is the world's CutPlace. */
  readonly where?: CutCondition | "any" | { readonly handler: string; readonly after: number } | ActionPlace;
  /** Absent: all at once. */
  readonly spreadUs?: number;
  readonly resetsClients?: true;
  readonly losesUnsynced?: true;
  readonly keepsUnsynced?: true;
  /** See `ProcessOnly`. */
  readonly container?: string;
};

/** How long a crash with "any" waits for a handler that it can interrupt, in microseconds. */
const soonUs = 100_000;

/** Down times whose logarithm is about uniform: restarts within an election are as common as long ones. In microseconds. */
const decades = [5_000, 10_000, 20_000, 50_000, 100_000, 200_000, 500_000, 1_000_000, 2_000_000, 3_000_000];

/** How long a node is down, in microseconds: chosen from the range that its item gives, or the usual times. */
export function downTimes(): fc.Arbitrary<number> {
  return generateBySize(decades);
}

/** How long a crash waits for its node or its handler: its downtime, but at least `patienceUs`. */
export function waitForCrash(forUs: number | undefined): number | undefined {
  return forUs === undefined ? undefined : Math.max(forUs, patienceUs);
}

/** Changes a crash's parameters so that it happens exactly when the fault begins. Undefined if it wipes the disk. */
export function atBegin({ where: _, ...params }: Params): Params | undefined {
  return params["disk"] === "wipe" ? undefined : params;
}

/** What makes one way to crash differ from another. */
export type CrashKind<W extends string> = Pick<NodeFaultKind<W, Options, How>, "word" | "doc" | "effect" | "whose"> & {
  /** Only the process dies, and its machine stays up. */
  readonly only?: ProcessOnly;
  /** A machine loses power, so the fault has the option `unsynced`. */
  readonly cutsPower?: boolean;
};

/** A fault that stops processes and starts them again, with all options of `crash`; strategies place it as they place a crash. */
export function crashFault<const W extends string>({ only, cutsPower, ...kind }: CrashKind<W>): Fault {
  const fault = nodeFault<W, Options, How>({
    ...kind,
    forFrom: "effect",
    traits: { stopsNode: "once" },
    options: { ...options, ...(only !== undefined && { container }), ...(cutsPower === true && { unsynced }) },
    usualForUs: downTimes,
    check,
    draw(item) {
      const how = placeOf(item).map(
        (where): How => ({
          disk: item.disk ?? "keep",
          ...(where !== undefined && { where }),
          ...beyondOf(item),
          ...(item.clients === "reset" && { resetsClients: true }),
          ...(item.unsynced === "lost" && { losesUnsynced: true }),
          ...(item.unsynced === "kept" && { keepsUnsynced: true }),
          ...(item.container !== undefined && { container: item.container }),
        }),
      );
      if (item.spread === undefined) return how;
      return fc.tuple(how, generateUs(item.spread)).map(([generated, spreadUs]) => ({ ...generated, spreadUs }));
    },
    exact: (item) => (item.between === undefined && item.cut === undefined ? { ...item, between: "handlers" } : item),
    explicit: ({ disk, where, spreadUs, resetsClients, losesUnsynced, keepsUnsynced, container, ...rest }) => ({
      ...(losesUnsynced && { unsynced: "lost" as const }),
      ...(keepsUnsynced && { unsynced: "kept" as const }),
      ...(container !== undefined && { container }),
      ...(resetsClients && { clients: "reset" as const }),
      ...(disk === "wipe" && { disk }),
      ...beyondOf(rest),
      ...(typeof where === "object" ? { cut: where } : { between: where === "two-effects" ? "effects" : (where ?? "handlers") }),
      ...(spreadUs !== undefined && { spread: formatUs(spreadUs) }),
    }),
    milder(how) {
      const { where, ...atOnce } = how;
      const { spreadUs, ...together } = how;
      const { container, ...ofMain } = how;
      const { beyond: _, ...within } = how;
      return [
        ...(where === undefined ? [] : [atOnce]),
        ...(how.disk === "wipe" ? [{ ...within, disk: "keep" } as const] : []),
        ...(spreadUs === undefined ? [] : [together]),
        ...(container === undefined ? [] : [ofMain]),
      ];
    },
    pin: (params, place) => (params.where === undefined ? params : { ...params, where: exactPlace(place) }),
    unpin: (params) => placesAround(params.where).map((where) => ({ ...params, where })),
    waitUs: waitForCrash,
    begin(world, id, nodes, how, forUs) {
      const part = how.container === undefined ? only : { container: how.container };
      const stop = (node: NodeId): (() => void) => crashOne(world, id, node, how, forUs, part);
      const { spreadUs } = how;
      const undos = nodes.map((node) =>
        spreadUs === undefined
          ? stop(node)
          : runAfterDelay(world, below(world.draw(id, `fall ${node}`), spreadUs + 1), () => stop(node)),
      );
      return () => {
        for (const undo of undos) undo();
      };
    },
  });
  const begin: typeof fault.begin = (world, id, params, forUs) => {
    // A selector means a single tab, even if that is the only one of its browser.
    if ("nodes" in params) world.browsers?.strike(params.nodes, { id, unsynced: unsyncedOf(params) });
    return fault.begin(world, id, params, forUs);
  };
  return { ...fault, begin } as Fault;
}

const unsyncedOf = ({ losesUnsynced, keepsUnsynced }: How): Options["unsynced"] =>
  losesUnsynced ? "lost" : keepsUnsynced && "kept";

export const crash = crashFault({
  word: "crash",
  doc: "A process dies, loses its memory, and restarts later.",
  effect: "a node that was up went down",
  whose: "who dies",
});

type Where = NonNullable<How["where"]>;

function exactPlace({ handler, after = 0, actions, facts }: NonNullable<Options["cut"]>): Where {
  return actions === undefined ? { handler, after } : { handler, actions, ...(facts !== undefined && { facts }) };
}

/** The last of them is in any handler, because an edit may have renamed this one. */
function placesAround(where: How["where"]): Where[] {
  if (typeof where !== "object") return [];
  const moved = (by: number): Where =>
    "after" in where
      ? { ...where, after: Math.max(0, where.after + by) }
      : { ...where, actions: Math.max(0, where.actions + by) };
  return [moved(-1), moved(1), moved(2), "any"];
}

/** Generates the crash point. Undefined means immediately. */
function placeOf({ cut, between }: Options): fc.Arbitrary<How["where"]> {
  if (cut !== undefined) return fc.constant(exactPlace(cut));
  if (between === undefined) return fc.boolean().map((inside) => (inside ? "any" : undefined));
  return fc.constant(between === "handlers" ? undefined : between === "effects" ? "two-effects" : between);
}

function check(item: Options, cluster: Parameters<typeof checkTolerated>[2], target: Target): readonly Problem[] {
  const problems: Problem[] = [...checkUs(item.spread, "spread")];
  if (item.disk === "wipe") problems.push(...checkTolerated("wiped", item, cluster, ["disk"], target));
  else if (item.beyond !== undefined)
    problems.push({
      path: ["beyond"],
      code: "does-not-go-together",
      message: '"beyond" applies only with disk: wipe; remove it',
    });
  if (item.clients !== undefined && cluster.usesTcp !== true)
    problems.push({ path: ["clients"], message: 'only the clients of an app have connections; remove "clients"' });
  if (item.between !== undefined && item.cut !== undefined) {
    problems.push({
      path: ["between"],
      code: "either-or",
      message: '"between" and "cut" both specify when the crash happens; remove one of them',
    });
  }
  const { after, actions, facts } = item.cut ?? {};
  if (item.cut !== undefined && (after === undefined) === (actions === undefined)) {
    const message = `expected either "after" or "actions", found ${after === undefined ? "neither" : "both"}`;
    problems.push({ path: ["cut"], code: "either-or", message });
  } else if (facts !== undefined && actions === undefined) {
    const message = '"facts" applies only with "actions"; remove it';
    problems.push({ path: ["cut", "facts"], code: "does-not-go-together", message });
  }
  return problems;
}

/** Calls `act` after a delay. Returns a function that cancels or undoes it. */
function runAfterDelay(world: FaultTarget, us: number, act: () => () => void): () => void {
  if (us === 0) return act();
  let over = false;
  let undo: (() => void) | undefined;
  world.later(us, () => {
    if (!over) undo = act();
  });
  return () => {
    over = true;
    undo?.();
  };
}

/**
 * Crashes a node, or arms its crash. Only the crash that found the node up restarts it: another fault's crash, which had no effect, must not
 * restart it early.
 */
function crashOne(
  world: FaultTarget,
  id: string,
  node: NodeId,
  { where, disk, beyond, resetsClients, losesUnsynced, keepsUnsynced }: How,
  forUs: number | undefined,
  only: ProcessOnly | undefined,
): () => void {
  let state: "up" | "armed" | "down" = "up";
  let hasDiskFault = false;
  const onCrashed = (): void => {
    state = "down";
    if (disk === "wipe") world.wipe(id, node, beyond === true);
    if (forUs !== undefined) world.later(forUs, end);
  };
  const end = (): void => {
    if (hasDiskFault) world.removeDiskFault(id, node);
    hasDiskFault = false;
    if (state === "armed") world.disarmCrash(id, node);
    if (state === "down") world.restart(id, node, only);
    if (state === "down" && resetsClients === true) for (const client of world.clients) world.disconnect(id, client, node, "one");
    state = "up";
  };
  const prepareDisk = (): void => {
    hasDiskFault = losesUnsynced === true || keepsUnsynced === true;
    if (hasDiskFault) world.addDiskFault(id, node, { kind: keepsUnsynced === true ? "keeps" : "drops" });
  };
  const crashNow = (): void => {
    prepareDisk();
    if (world.crash(id, node, only)) onCrashed();
    else end();
  };
  if (where === undefined) {
    crashNow();
    return end;
  }
  state = "armed";
  prepareDisk();
  world.armCrash(id, node, where === "any" ? "two-effects" : where, onCrashed, only);
  const waitUs = where === "any" ? soonUs : waitForCrash(forUs);
  if (waitUs === undefined) return end;
  world.later(waitUs, () => {
    if (state !== "armed") return;
    end();
    if (where === "any") crashNow();
  });
  return end;
}
