/**
 * What the library only pretends to do, or may do wrongly.
 *
 * Most apps measure an element somewhere, and their data does not depend on it. But a list that renders only its visible rows shows none
 * without a layout, and its items seem lost. So a pass lists such a use as not tested, and a violation in the same run is inconclusive.
 * A script or a frame that is not loaded leaves code untested, which prevents a pass too.
 */

import { recordObservation } from "../../machine/observed.ts";
import { noteRefusal } from "../../nodejs/builtins/refused.ts";
import type { PageLoad } from "../page-load.ts";
import { intercept, type Library, type Loose, libraryFile } from "./library.ts";

export const sizes: readonly string[] = ["offsetWidth", "offsetHeight", "offsetTop", "offsetLeft", "clientWidth", "clientHeight"];

/** By class: the members that need a layout. */
const ofLayout: Readonly<Record<string, readonly string[]>> = {
  Element: ["getBoundingClientRect", "getClientRects", "scrollWidth", "scrollHeight"],
  HTMLElement: sizes,
  HTMLImageElement: ["naturalWidth", "naturalHeight"],
  Range: ["getBoundingClientRect", "getClientRects"],
  Document: ["elementFromPoint"],
  IntersectionObserver: ["observe"],
  ResizeObserver: ["observe"],
};

/** Whether a browser runs a script element with this `type`. */
export const isScriptType = (type: string | null | undefined): boolean =>
  /^(?:|module|\w+\/(?:java|ecma)script)$/i.test(type ?? "");

/** Records the use of something that the simulated browser lacks. `what` follows "the page". */
export function noteLack({ app }: PageLoad, what: string): void {
  noteRefusal(app, `the page ${what}`, { isNeeded: true, continues: true });
}

/** `what` follows "the page". */
export function noteLimit(api: string, what: string): void {
  recordObservation("absent-feature", `what a page does with ${api}, which does nothing in the simulated browser`, { item: api });
  recordObservation("dom-limit", `the page ${what}`, { place: api });
}

function watchRendering({ inner }: Library, window: Loose): void {
  for (const [type, members] of Object.entries(ofLayout))
    for (const member of members) {
      const api = member === "observe" ? type : member;
      intercept(inner[type].prototype, member, () =>
        noteLimit(api, `uses ${api}, but the simulated browser has no layout, so every size is 0`),
      );
    }
  intercept(inner.HTMLCanvasElement.prototype, "getContext", () =>
    noteLimit("canvas", "uses a canvas, which has no context in the simulated browser"),
  );
  window.Image = new Proxy(inner.Image, {
    construct(type, args, target) {
      noteLimit("Image", "creates an Image, which never loads in the simulated browser");
      return Reflect.construct(type, args, target) as object;
    },
  });
}

/** An error that the library throws may be its own mistake, as for a selector that it does not know. */
function watchErrors({ app }: PageLoad, { inner }: Library): void {
  const note = (message: unknown): void =>
    recordObservation("dom-limit", `the simulated DOM has thrown an error that a browser may not throw: ${message}`, {
      place: "error",
    });
  inner.DOMException = new Proxy(DOMException, {
    construct(type, args: [string, string?]) {
      // A browser rejects the promise of a cancelled animation in the same way.
      if (args[1] !== "AbortError") note(args[0]);
      return new type(...args);
    },
  });
  const { uncaught } = app;
  app.uncaught = (error, isRejection) => {
    if (error instanceof Error && /^\s+at .*/m.exec(String(error.stack))?.[0].includes(libraryFile)) note(error.message);
    return uncaught!(error, isRejection);
  };
}

/** Call it before the page's HTML is parsed. */
export function watchLimits(load: PageLoad, library: Library, window: object): void {
  const { inner, keys } = library;
  const lack = (what: string): void => noteLack(load, what);
  watchRendering(library, window);
  watchErrors(load, library);
  const noteFrame = ({ src }: Loose): void => {
    if (src !== "" && src !== "about:blank") lack(`has an iframe for ${src}, which the simulated browser does not load`);
  };
  intercept(inner.HTMLIFrameElement.prototype, keys.connectedToDocument, noteFrame);
  // A style sheet has no effect, but a script may wait for it. The library fires `load` before a listener can have been added.
  const { dispatchEvent } = inner.HTMLLinkElement.prototype;
  inner.HTMLLinkElement.prototype.dispatchEvent = function (this: unknown, event: Event): boolean {
    if (event.type !== "load") return dispatchEvent.call(this, event);
    load.post("page", () => dispatchEvent.call(this, event), load.hopMs());
    return true;
  };
}
