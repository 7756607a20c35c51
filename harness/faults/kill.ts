/** kill: a process of an app dies; its machine stays up, with everything that was written. */

import { aliasFault } from "./alias.ts";
import { crashFault } from "./crash.ts";
import { target, targetDoc } from "./target.ts";

const doc =
  "A process of an app dies, as by SIGKILL, and is started again later. Its files stay intact, its connections are closed, with a reset where it left data unread, and new connections are refused while it is down.";
const effect = "a process that was running died";

export const kill = aliasFault(crashFault({ word: "crash", doc, effect, whose: "who dies", only: "process" }), {
  word: "kill",
  doc,
  effect,
  target: target.describe(`whose process dies: ${targetDoc}`).meta({ examples: ["any", "api"] }),
  without: ["disk", "beyond"],
});
