/** edits: people edit the replicas of a sync engine, also while those are offline. This file plans and words the edits. */

import * as fc from "fast-check";
import { z } from "zod";
import { show } from "../../check/anomaly.ts";
import { keepsEdits } from "../../check/edits/checker.ts";
import { wasMade } from "../../check/edits/saved.ts";
import { type CustomResult, maxChoice } from "../../protocol/edits.ts";
import type { NodeId } from "../../protocol.ts";
import { generateKind, generateTimed, withinUs } from "../timed.ts";
import type { Op, PlannedOperation, Workload } from "../workload.ts";
import { EditsDriver } from "./driver.ts";
import { itemOf, plannedChoices } from "./items.ts";
import { checkSettings, type EditSettings, schema } from "./settings.ts";

/** Most removals aim at one of this many latest items, whose messages may still be in transit. */
const recentItems = 4;

const anyChoice = fc.nat({ max: maxChoice });
/** Edits at the beginning and the end of a text or a list meet each other most often. */
const choice = fc.oneof({ arbitrary: anyChoice, weight: 6 }, fc.constant(0), fc.constant(maxChoice));

function draw(
  settings: EditSettings,
  clients: readonly NodeId[],
  replicas: readonly NodeId[],
): fc.Arbitrary<readonly PlannedOperation[]> {
  const arbitrary = fc.record({
    kind: generateKind(["add", "remove", "custom"], settings.mix),
    place: fc.nat({ max: replicas.length - 1 }),
    back: fc.oneof({ arbitrary: fc.nat({ max: recentItems - 1 }), weight: 4 }, fc.nat({ max: settings.operations })),
    choices:
      settings.mix.custom > 0 ? fc.tuple(anyChoice, ...Array.from({ length: plannedChoices }, () => choice)) : fc.constant([]),
  });
  type Draft = Op & (typeof arbitrary extends fc.Arbitrary<infer Generated> ? Generated : never);
  return generateTimed(settings, clients, arbitrary, (_, generated) => ({ f: "draft", ...generated })).map((drafts) => {
    const added: string[] = [];
    return drafts.map((planned, i) => {
      const { kind, place, back, choices } = planned.op as Draft;
      const replica = replicas[place]!;
      // A replica keeps its client, so one that does not respond holds up few others.
      const withOp = (op: Op): PlannedOperation => ({ ...planned, client: clients[place % clients.length]!, op });
      if (kind === "custom") return withOp({ f: "custom-edit", replica, choices: [...choices], word: itemOf(i + 1) });
      if (kind === "remove" && added.length > 0)
        return withOp({ f: "remove", replica, item: added.at(-1 - (back % added.length))! });
      added.push(itemOf(i + 1));
      return withOp({ f: "add", replica, item: added.at(-1)! });
    });
  });
}

const operationSchema = z.discriminatedUnion("f", [
  z.strictObject({ f: z.enum(["add", "remove"]), replica: z.string(), item: z.string() }),
  z.strictObject({
    f: z.literal("custom-edit"),
    replica: z.string(),
    choices: z.array(z.int().min(0).max(maxChoice)),
    word: z.string(),
  }),
]);

/** Sets one choice after another to 0, or else halves it. A choice that the plan lacks is 0. */
function* shrinkChoices(planned: PlannedOperation): Iterable<PlannedOperation> {
  const { choices } = planned.op as { readonly choices?: readonly number[] };
  if (choices === undefined) return;
  const withChoices = (simpler: readonly number[]): PlannedOperation => ({
    ...planned,
    op: { ...planned.op, choices: [...simpler] },
  });
  if (choices.slice(1).filter((one) => one > 0).length > 1) yield withChoices(choices.map((one, i) => (i === 0 ? one : 0)));
  for (const [i, one] of choices.entries()) if (one > 0) yield withChoices(choices.with(i, 0));
  // The first choice only selects the edit. Below a hundredth of its range, halving another seldom changes it.
  for (const [i, one] of choices.entries()) if (i > 0 && one > maxChoice / 100) yield withChoices(choices.with(i, one >> 1));
}

function describe({ f, item, replica }: Op, result: unknown): string {
  const name = f === "custom-edit" ? "edit" : f === "list-custom-edits" ? "list the custom edits" : f;
  const asked = `${name}${item === undefined ? "" : ` ${String(item)}`} at ${String(replica)}`;
  if (result === undefined) return asked;
  if (f === "custom-edit") {
    const { edit, made } = result as CustomResult;
    return `${asked} -> ${made ?? `${edit} found nothing to edit`}`;
  }
  if (item === undefined) return `${asked} -> ${show(result)}`;
  return `${asked} -> ${f === "remove" && result === false ? "it was gone" : "ok"}`;
}

/** An edit also counts for its replica, and a custom one for its name, so that a pass can say which of these never worked. */
const kindsOf: NonNullable<Workload["kindsOf"]> = (operation) => {
  const { input, outcome, output } = operation;
  if (input.f === "read" || input.f === "list-custom-edits") return [[input.f, outcome === "ok"]];
  const kind = input.f === "custom-edit" && outcome === "ok" ? `custom-edit ${(output as CustomResult).edit}` : input.f;
  const isMade = wasMade(operation);
  // A custom edit without a response has no name.
  return [...(kind === "custom-edit" ? [] : [[kind, isMade] as const]), [`edit at ${String(input["replica"])}`, isMade]];
};

export const edits: Workload<EditSettings> = {
  name: "edits",
  doc: "For sync engines: each replica is asked locally to `add` or `remove` an `item`, or makes its own `customEdits`, also while it is offline. `read` lists its items. Judged by `keeps-edits`.",
  schema,
  withinUs,
  check: checkSettings,
  isLocal: true,
  settleUs: 120_000_000,
  beginsWithoutFaults: true,
  hasFinalEdits: true,
  draw: (settings, clients, _reruns, servers = ["n1"]) => draw(settings, clients, servers),
  operationSchema,
  driver: (settings, cluster, context) => new EditsDriver(settings, cluster, context),
  probes: () => [],
  onlyReads: ({ f }) => f === "read" || f === "list-custom-edits",
  kindsOf,
  checkers: [keepsEdits],
  simpler: () => [],
  shrinkValues: shrinkChoices,
  history: ({ f, item }, result) => ({ f, value: item ?? result ?? null, ok: f !== "remove" || result !== false }),
  describe,
};
