/** power-cut: the machine of an app's process loses its power; what was not synced is lost. */

import { aliasFault } from "../alias.ts";
import { crashFault } from "../crash.ts";
import { target, targetDoc } from "../target.ts";

const doc =
  "A machine loses power and returns later. Any part of the unsynced writes may be lost or torn. Its peers notice nothing until it is back.";
const effect = "a machine that was on went off";

export const powerCut = aliasFault(crashFault({ word: "crash", doc, effect, whose: "who dies", cutsPower: true }), {
  word: "power-cut",
  doc,
  effect,
  target: target.describe(`whose power fails: ${targetDoc}`).meta({ examples: ["any", "api"] }),
  without: ["disk", "beyond"],
});
