/** Adapts a command to the folder in which its report is now, such as a downloaded artifact of CI. */

import { orElse } from "../../../text/or-else.ts";
import type { OwnFile } from "../../html/model.ts";
import { argument } from "../../words/names.ts";

/** A page that comes from a server cannot know where its files will be, so its commands stay as they were written. */
export function movedCommand(command: string, file: OwnFile | undefined, pageUrl: string): string {
  if (file === undefined || !pageUrl.startsWith("file:")) return command;
  const { host, pathname } = new URL(file.link, pageUrl);
  // A browser leaves a percent sign as it is, unless that looks like an escape.
  const path = pathname
    .replace(/(?:%[\da-f]{2})+/gi, (escapes) => orElse(() => decodeURIComponent(escapes), escapes))
    .replace(/^\/(?=[A-Za-z]:\/)/, "");
  return command.replace(argument(file.written), () => argument(host === "" ? path : `//${host}${path}`));
}
