/** What `new Worker` and `new SharedWorker` have in common. */

import { checkWorkerUrl, urlOfRequest } from "../network/site-files.ts";
import type { PageLoad } from "../page-load.ts";
import type { WorkerOptions } from "./thread.ts";

/** Reads the arguments of the constructor `className`. Throws as Chromium does. */
export function readArguments(load: PageLoad, className: string, args: unknown[]): Pick<WorkerOptions, "url" | "name" | "type"> {
  const prefix = `Failed to construct '${className}':`;
  if (args.length === 0) throw new TypeError(`${prefix} 1 argument required, but only 0 present.`);
  const [given, options] = [String(args[0]), args[1]];
  const { name = "", type = "classic" } = (typeof options === "string" ? { name: options } : Object(options)) as WorkerOptions;
  if (type !== "classic" && type !== "module") throw new TypeError(`${prefix} '${String(type)}' is not a valid WorkerType.`);
  if (!URL.canParse(given, load.url.href)) throw new DOMException(`${prefix} '${given}' is not a valid URL.`, "SyntaxError");
  const url = urlOfRequest(load, given);
  if (url.protocol.startsWith("http") && url.origin !== load.url.origin)
    throw new DOMException(
      `${prefix} Script at '${url.href}' cannot be accessed from origin '${load.url.origin}'.`,
      "SecurityError",
    );
  checkWorkerUrl(load, url);
  return { url, name: String(name), type };
}
