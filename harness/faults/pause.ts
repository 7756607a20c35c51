/** pause: a process is stopped and continues later, unaware of the time that has passed. */

import { nodeFault, onEach } from "./node-fault.ts";

export const pause = nodeFault({
  word: "pause",
  doc: "A process stops, as by SIGSTOP or a long garbage collection, while its clocks run on. When it resumes, it handles its messages and then its overdue timers. For an app, the kernel still accepts connections and acknowledges data.",
  effect: "a message, a timer or the rest of a handler had to wait for the process",
  traits: { delaysMessages: true },
  whose: "who stops",
  examples: ["any", "leader", "minority", "c1"],
  begin: (world, id, nodes) =>
    onEach(
      nodes,
      (node) => world.pause(id, node),
      (node) => world.resume(id, node),
    ),
});
