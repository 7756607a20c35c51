/** power-cut: the machine of an app's process loses its power; what was not synced is lost. */

import { aliasFault } from "./alias.ts";
import { crash } from "./crash.ts";
import { target, targetDoc } from "./target.ts";

export const powerCut = aliasFault(crash, {
  word: "power-cut",
  doc: "A machine loses power and returns later. Any part of the unsynced writes may be lost or torn. Its peers notice nothing until it is back.",
  effect: "a machine that was on went off",
  target: target.describe(`whose power fails: ${targetDoc}`).meta({ examples: ["any", "api"] }),
  without: ["disk", "beyond"],
});
