/** fail-over: the primary of a database dies, and its replica takes over. */

import * as fc from "fast-check";
import { nodeFault, onEach } from "./node-fault.ts";

export const failOver = nodeFault({
  word: "fail-over",
  doc: "The primary of an app's database dies, and after `for` (default: 100ms..1s) its replica takes over under the same host name. What the replica had not received is lost.",
  effect: "a primary that was running died",
  whose: "whose primary dies",
  examples: ["db", "cache"],
  usualForUs: () => fc.integer({ min: 100, max: 1_000 }).map((ms) => ms * 1_000),
  begin: (world, id, nodes) =>
    onEach(
      nodes,
      (node) => {
        world.operate(id, node, "fail-over");
        world.crash(id, node, "process");
      },
      (node) => world.restart(id, node, "process"),
    ),
});
