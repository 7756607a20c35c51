/**
 * The DOM of a page that is an HTML file. happy-dom provides the nodes, and the simulation keeps all that involves time, storage or the
 * network. So the page's window stays the simulated one, and gets only the library's document, its classes and a few functions.
 */

import { eventClass } from "../../nodejs/events.ts";
import type { PackedDocument } from "../../nodejs/modules/bundle.ts";
import { equipDocument, type PageDocument } from "../apis/surroundings.ts";
import type { MissingApis } from "../missing-apis.ts";
import type { PageLoad } from "../page-load.ts";
import { isStandard } from "../standard-names.ts";
import { runPlainScript } from "../workers/plain-script.ts";
import { convertArguments } from "./arguments.ts";
import { watchAwaitedEvents } from "./awaited-events.ts";
import { correctLibrary } from "./corrections.ts";
import { joinEvents } from "./events.ts";
import { type Library, type Loose, openLibrary } from "./library.ts";
import { watchLimits } from "./limits.ts";
import { typesLacking } from "./member-names.ts";
import { joinNavigation } from "./navigation.ts";
import { parseDocument } from "./parse.ts";

/** The library has further globals, which either do nothing or bypass the simulation. They stay missing. */
const ofLibrary = `Animation AnimationEvent AnimationTimeline Attr CharacterData ClipboardEvent Comment CustomElementRegistry
  DataTransfer DataTransferItem DataTransferItemList Document DocumentFragment DocumentTimeline DocumentType Element FileList
  FocusEvent HashChangeEvent History Image InputEvent IntersectionObserver KeyboardEvent KeyframeEffect Location MediaList
  MediaQueryListEvent MouseEvent MutationObserver MutationRecord NamedNodeMap Node NodeFilter NodeIterator NodeList PointerEvent
  PopStateEvent ProcessingInstruction RadioNodeList Range ResizeObserver Screen Selection ShadowRoot SubmitEvent Text Touch
  TouchEvent TreeWalker UIEvent ValidityState WheelEvent XMLDocument XMLSerializer CSS blur customElements focus getComputedStyle
  getSelection history innerHeight innerWidth matchMedia open outerHeight outerWidth pageXOffset pageYOffset screen screenLeft
  screenTop screenX screenY scroll scrollBy scrollTo scrollX scrollY`.split(/\s+/);

export interface Dom {
  readonly document: PageDocument;
  readonly location: { href: string };
  /** Parses the HTML, and runs its classic scripts. Call it when the window is complete, before the modules. */
  start(): void;
}

/** Node's class, which `fetch` can send, with the library's reading of a form. */
function createFormData({ inner }: Library): unknown {
  return new Proxy(FormData, {
    construct(_, [form, submitter]: Loose[], type) {
      const data = Reflect.construct(FormData, [], type) as FormData;
      if (form === undefined) return data;
      for (const [name, value] of new inner.FormData(form, submitter)) if (typeof value === "string") data.append(name, value);
      for (const { type, name, disabled, files } of form.elements)
        if (type === "file" && name !== "" && !disabled)
          for (const file of files.length === 0 ? [new File([], "")] : files) data.append(name, file);
      return data;
    },
  });
}

function globalsOf(library: Library, window: object): Record<string, unknown> {
  const { inner } = library;
  const classes = Object.keys(inner).filter((name) => /^(?:HTML|SVG|CSS|DOM)/.test(name) && isStandard("window", name));
  const globals = Object.fromEntries([...classes, ...ofLibrary].map((name) => [name, inner[name]]));
  const { UIEvent, MouseEvent } = inner;
  const events = {
    CompositionEvent: eventClass("CompositionEvent", { data: "" }, UIEvent),
    DragEvent: eventClass("DragEvent", { dataTransfer: null }, MouseEvent),
    TransitionEvent: eventClass("TransitionEvent", { propertyName: "", elapsedTime: 0, pseudoElement: "" }),
  };
  return { ...globals, ...events, frames: window, length: 0, FormData: createFormData(library) };
}

const formNamed = (document: Loose, name: string): unknown =>
  [...document.forms].find((form) => form.getAttribute("name") === name);

/** A prototype for all nodes, which notes the reads of standard members that the library lacks. */
function watchMembers({ inner }: Library, missing: MissingApis, base: object): object {
  return new Proxy(Object.create(base) as object, {
    get(target, name, node) {
      if (typeof name === "string" && !(name in target)) {
        const form = node === inner.document ? formNamed(node, name) : undefined;
        if (form !== undefined) return form;
        if (node === inner.document) missing.noteRead("document", name);
        else for (const type of typesLacking(name)) if (node instanceof inner[type]) missing.noteAbsent(type, name);
      }
      return Reflect.get(target, name, node) as unknown;
    },
  });
}

/** The library lacks the methods with which older code fills an event from `createEvent`. */
function watchInitializers({ inner }: Library, missing: MissingApis): void {
  for (const type of ["UIEvent", "MouseEvent", "KeyboardEvent"])
    Object.defineProperty(inner[type].prototype, `init${type}`, { get: () => missing.noteAbsent(type, `init${type}`) });
}

/** `window`: the page's global object, which has its timers and its `EventTarget` already. `reload`: what `location.reload` does. */
export function openDom(load: PageLoad, window: Loose, missing: MissingApis, page: PackedDocument, reload: () => void): Dom {
  const library = openLibrary(window, load.url.href);
  const { inner } = library;
  const { document, location } = inner;
  const { requestAnimationFrame, setTimeout, clearTimeout } = window;
  Object.assign(inner, {
    queueMicrotask,
    requestAnimationFrame: (run: unknown) => requestAnimationFrame(run),
    setTimeout: (...args: unknown[]) => setTimeout(...args),
    clearTimeout: (id: unknown) => clearTimeout(id),
  });
  const run = (text: string, file: string, map?: string): unknown =>
    runPlainScript({ load, global: window }, text, file, "classic", map);
  const evaluate = (code: string): unknown => {
    run(`this.__handler = ${code};`, "attribute.js");
    return window.__handler;
  };
  joinEvents(library, window, watchMembers(library, missing, window.EventTarget.prototype), evaluate);
  watchInitializers(library, missing);
  correctLibrary(library);
  convertArguments(library);
  missing.namedElement = (name) => document.getElementById(name) ?? formNamed(document, name);
  joinNavigation(load, library, reload);
  Object.defineProperty(document, "readyState", { value: "loading", writable: true, configurable: true });
  equipDocument(document, load, window);
  Object.assign(window, globalsOf(library, window));
  const start = (): void => {
    watchLimits(load, library, window);
    watchAwaitedEvents(library, window);
    parseDocument(load, library, page, run);
  };
  return { document, location, start };
}
