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

export function createNotification(load: PageLoad): unknown {
  const permission = load.profile.shared(load.url.origin, Permission, () => new Permission());
  class Notification extends PageTarget {
    static readonly maxActions = 2;

    static get permission(): string {
      return permission.state;
    }

    constructor(title: unknown, options?: Readonly<Record<string, unknown>> | null) {
      super();
      if (load.worker?.kind === "service") throw new TypeError("Failed to construct 'Notification': Illegal constructor.");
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
