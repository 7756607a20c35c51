/** `location` and `history` of a page with a DOM. The library handles what stays in the document, such as the routes of a single-page app. */

import { refuseNavigation } from "../apis/surroundings.ts";
import type { PageLoad } from "../page-load.ts";
import type { TabSlot } from "../profile.ts";
import type { Library, Loose } from "./library.ts";

interface Entry {
  readonly url: string;
  readonly state: unknown;
}

/** The history of each tab that is being reloaded, or has crashed. */
const histories = new WeakMap<TabSlot, { readonly entries: readonly Entry[]; readonly index: number }>();

/** A reload keeps the history and the URL. Any URL of the history gets the same page, as from the server of a single-page app. */
function keepHistory(load: PageLoad, { inner, keys, frame }: Library): void {
  const history = frame[keys.history];
  const earlier = histories.get(load.slot);
  if (earlier !== undefined) {
    const first = history.currentItem;
    history.items = earlier.entries.map(({ url, state }) => ({ ...first, url, state }));
    history.currentItem = history.items[earlier.index];
    inner.location[keys.setURL](inner, history.currentItem.url);
  }
  load.onEnd.push((how) => {
    const entries = history.items.map(({ url, state }: Entry) => ({ url, state }));
    if (how === "close") histories.delete(load.slot);
    else histories.set(load.slot, { entries, index: history.items.indexOf(history.currentItem) });
  });
}

/** `reload`: what `location.reload` does. Any other navigation out of the document ends the run without a verdict. */
export function joinNavigation(load: PageLoad, library: Library, reload: () => void): void {
  const { inner, keys, frame } = library;
  const { location } = inner;
  const setUrl = location[keys.setURL];
  // Relative URLs follow the route.
  location[keys.setURL] = (window: unknown, href: string): void => {
    setUrl.call(location, window, href);
    load.url.href = href;
  };
  keepHistory(load, library);
  const navigator = frame[keys.navigator];
  const prototype = Object.getPrototypeOf(navigator);
  const { navigate, goSteps } = prototype;
  prototype.navigate = async function (this: Loose, options: Loose): Promise<unknown> {
    const { fromItem, toItem } = options;
    if (this.isSameDocument(fromItem, toItem)) return navigate.call(this, options);
    const isReload = this === navigator && toItem.url === location.href && toItem.documentState.method === "GET";
    return isReload ? reload() : refuseNavigation(load.app, toItem.url);
  };
  // As in a browser, `history.back()` takes effect in a later task.
  navigator.goSteps = async (steps: number) => load.post("page", () => void goSteps.call(navigator, steps), load.hopMs());
}
