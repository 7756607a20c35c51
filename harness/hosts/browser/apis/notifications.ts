/** `Notification`, as in headless Chromium: the permission is "default" until a page asks, which is denied. So nothing is ever shown. */

import { defineHandlers } from "../../nodejs/events.ts";
import { clone } from "../clone.ts";
import type { PageLoad } from "../page-load.ts";
import { dispatch, PageTarget } from "./events.ts";

/** That of one origin in one profile. */
class Permission {
  state: "default" | "denied" = "default";
}

const texts = { dir: "auto", lang: "", body: "", tag: "", icon: "", badge: "", image: "" };
const flags = ["renotify", "silent", "requireInteraction"];

type Arguments = readonly [title?: unknown, options?: Readonly<Record<string, unknown>> | null];

/** Why the standard rejects these arguments of the constructor, if it does. */
function findProblem(args: Arguments): string | undefined {
  if (args.length === 0) return "1 argument required, but only 0 present";
  const options = args[1] ?? {};
  if (Object(options) !== options) return "The provided value is not of type 'NotificationOptions'";
  const { actions = [], dir = "auto", renotify, silent, tag = "", vibrate } = options;
  if (!["auto", "ltr", "rtl"].includes(String(dir))) return `'${dir}' is not a valid NotificationDirection`;
  if ([...(actions as Iterable<unknown>)].length > 0) return "Actions are only supported for persistent notifications";
  if (silent && vibrate !== undefined) return "Silent notifications must not specify vibration patterns";
  return renotify && tag === "" ? "Notifications which set the renotify flag must specify a non-empty tag" : undefined;
}

export function createNotification(load: PageLoad): unknown {
  const permission = load.profile.shared(load.url.origin, Permission, () => new Permission());
  class Notification extends PageTarget {
    static readonly maxActions = 2;

    static get permission(): string {
      return permission.state;
    }

    constructor(...args: Arguments) {
      super();
      const problem = load.worker?.kind === "service" ? "Illegal constructor" : findProblem(args);
      if (problem !== undefined) throw new TypeError(`Failed to construct 'Notification': ${problem}.`);
      const [title, options] = args;
      const { data = null, timestamp = load.app.host.now(), ...given } = options ?? {};
      Object.assign(
        this,
        { title: String(title), data: clone(data), timestamp: Math.floor(Number(timestamp)), actions: [], vibrate: [] },
        Object.fromEntries(Object.entries(texts).map(([name, usual]) => [name, String(given[name] ?? usual)])),
        Object.fromEntries(flags.map((name) => [name, Boolean(given[name])])),
      );
      load.post("page", () => dispatch(load, this, new Event("error")), load.hopMs());
    }

    close(): void {}
  }
  defineHandlers(Notification, ["click", "show", "error", "close"]);
  const requestPermission = (callback?: (state: string) => void): Promise<string> =>
    new Promise((resolve) => {
      const deny = (): void => {
        permission.state = "denied";
        resolve(permission.state);
        callback?.(permission.state);
      };
      load.post("page", deny, load.hopMs());
    });
  return Object.assign(Notification, load.worker === undefined && { requestPermission });
}
