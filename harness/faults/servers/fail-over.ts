/** fail-over: the replica of a database takes over, after its primary has died or has become read-only. */

import * as fc from "fast-check";
import { z } from "zod";
import { nodeFault, onEach } from "../node-fault.ts";

interface Options {
  readonly "old-primary"?: "dead" | "read-only" | undefined;
}

export const failOver = nodeFault<"fail-over", Options, { readonly isReadOnly?: true }>({
  word: "fail-over",
  doc: "The primary of an app's database dies, and after `for` (default: 100ms..1s) its replica takes over under the same host name. What the replica had not received is lost.",
  effect: "a primary that was running died or became read-only",
  whose: "whose primary is replaced",
  examples: ["db", "cache"],
  options: {
    "old-primary": z
      .enum(["dead", "read-only"], { error: "expected dead or read-only" })
      .describe(
        "read-only: the old primary keeps running and refuses writes, and nothing is lost. Connections stay with it until their clients close them; those opened after `for` reach the new primary (default: dead)",
      )
      .optional(),
  },
  usualForUs: () => fc.integer({ min: 100, max: 1_000 }).map((ms) => ms * 1_000),
  draw: (item) => fc.constant(item["old-primary"] === "read-only" ? { isReadOnly: true } : {}),
  explicit: ({ isReadOnly }) => (isReadOnly ? { "old-primary": "read-only" } : {}),
  begin(world, id, nodes, { isReadOnly }) {
    if (isReadOnly)
      return onEach(
        nodes,
        (node) => world.operate(id, node, "become read-only"),
        (node) => world.operate(id, node, "switch to the new primary"),
      );
    return onEach(
      nodes,
      (node) => {
        world.operate(id, node, "fail-over");
        world.crash(id, node, "process");
      },
      (node) => world.restart(id, node, "process"),
    );
  },
});
