/** The computer on which a failure was found. A replay elsewhere may compute other floating-point results. */

import type { Platform } from "../report/reporter.ts";
import { visible } from "../text/data.ts";

export const thisPlatform = (): Platform => ({ os: process.platform, arch: process.arch, node: process.versions.node });

const describe = ({ os, arch, node }: Platform): string => `${os} ${arch} with Node.js ${node}`;

/** Ends the message about another digest. `failure`: the contents of a failure.json. Empty if that names this platform, or none. */
export function platformHint(failure: unknown, here = thisPlatform()): string {
  const recorded = Object(failure).platform as Platform | undefined;
  if (typeof recorded?.arch !== "string" || describe(recorded) === describe(here)) return "";
  return `. The platform may be the cause too: the failure was found on ${visible(describe(recorded))}, and this is ${describe(here)}, where \`**\` and functions such as Math.pow and Math.cos can differ in their last bit`;
}
