/**
 * Makes the library's nodes event targets of the simulation, so that one dispatch serves elements, the document and the window.
 *
 * The library's own dispatch runs the default action of a click in the middle of the bubbling, or not at all if a child of a button is
 * clicked. Its elements act after they have called the `dispatchEvent` of their base class. So when the event has reached all listeners, the
 * nearest element with a default action gets it once more, and the base class then does nothing.
 */

import { defineHandlers } from "../../nodejs/events.ts";
import { adoptTargets, dispatchAlong, entryOf } from "../apis/events.ts";
import { guardEventFields } from "./event-fields.ts";
import { intercept, type Library, type Loose } from "./library.ts";

/** Returns the value of an expression in the page. */
type Evaluate = (code: string) => Loose;

const withDefaultAction = "a[href], area[href], button, input, label, select, summary, textarea";

function handlerNamesOf(type: Loose): string[] {
  return Object.getOwnPropertyNames(type).flatMap((name) => (/^on[a-z]+$/.test(name) ? name.slice(2) : []));
}

function compileHandler(evaluate: Evaluate, element: Loose, code: string): (event: Event) => unknown {
  const text = `function (event) { with (document) with (this.form ?? {}) with (this) { ${code}\n} }`;
  return (event) => evaluate(text).call(element, event);
}

/** Handlers such as `onload` of the body, as attributes or as properties, are those of the window. */
function forwardHandlers({ inner, keys }: Library, window: Loose, evaluate: Evaluate): void {
  const { prototype } = inner.HTMLBodyElement;
  const names = [...handlerNamesOf(prototype), "blur", "error", "focus", "load", "resize", "scroll"].map((type) => `on${type}`);
  for (const name of names)
    Object.defineProperty(prototype, name, {
      configurable: true,
      get: () => window[name],
      set: (handler: unknown) => Reflect.set(window, name, handler),
    });
  intercept(prototype, keys.onSetAttribute, (body, [{ name, value }]) => {
    if (names.includes(name) && body.ownerDocument === inner.document) window[name] = compileHandler(evaluate, body, value);
  });
}

/** Makes the library use the page's window as the target of its own window's events. */
function joinWindow({ inner, keys }: Library, window: Loose, guardFields: (event: Event) => void): void {
  // The simulation fires the events of loading itself.
  inner[keys.readyStateManager].destroy();
  const { dispatchEvent, addEventListener, removeEventListener, reportError } = window;
  Object.assign(inner, { addEventListener, removeEventListener, [keys.dispatchError]: reportError });
  inner.dispatchEvent = (event: Event): boolean => {
    guardFields(event);
    return event.type === "load" || dispatchEvent(event);
  };
}

/** `base`: what the nodes inherit from. */
export function joinEvents(library: Library, window: Loose, base: object, evaluate: Evaluate): void {
  const { inner, keys, targetPrototype } = library;
  const { document } = inner;
  const identify = (target: Loose): Loose => target[keys.proxy] ?? target;
  const guardFields = guardEventFields(library);
  let [current, finished]: (Event | undefined)[] = [];

  function parentOf(target: Loose, event: Event): Loose {
    if (target === document) return event.type === "load" ? undefined : window;
    return target === window ? undefined : (target.parentNode ?? (event.composed && target.nodeType === 11 ? target.host : null));
  }

  function pathOf(first: Loose, event: Event): Loose[] {
    const path = [];
    for (let target = first; target; target = parentOf(target, event)) path.push(identify(target));
    return path;
  }

  /** The library keeps a property such as `onclick`, and leaves the code in an attribute of that name to the simulation. */
  function handlerOf(target: Loose, name: string): unknown {
    const code = target.nodeType === 1 ? target.getAttribute(name) : null;
    if (target[name] || !code) return target[name];
    return compileHandler(evaluate, target, code);
  }

  function activate(path: readonly Loose[], event: Event): void {
    const element = path.find((one) => one !== window && one.nodeType === 1 && one.matches(withDefaultAction));
    if (element?.localName === "label") element.control?.click();
    else if (element?.localName === "summary") element.closest("details")?.toggleAttribute("open");
    else if (element !== undefined && element !== path[0]) {
      finished = event;
      element.dispatchEvent(event);
      finished = undefined;
    }
  }

  Object.setPrototypeOf(targetPrototype, base);
  adoptTargets(targetPrototype, identify);
  delete targetPrototype.addEventListener;
  delete targetPrototype.removeEventListener;
  // React takes a page with these for Internet Explorer.
  delete targetPrototype.attachEvent;
  delete targetPrototype.detachEvent;
  targetPrototype.dispatchEvent = function (this: Loose, event: Event): boolean {
    if (event === finished) return true;
    guardFields(event);
    const path = pathOf(this, Object(event));
    const entries = path.map(entryOf);
    const handler = `on${event?.type}`;
    for (const { object, listeners } of entries)
      if (object !== window && object !== document && handler in object)
        listeners.setHandler(event.type, handlerOf(object, handler));
    const outer = current;
    current = event;
    const isAllowed = dispatchAlong(entries, event);
    current = outer;
    if (isAllowed && event.type === "click" && event instanceof inner.MouseEvent)
      activate(event.bubbles ? path : [path[0]], event);
    return isAllowed;
  };

  defineHandlers({ prototype: document }, [
    ...handlerNamesOf(Object.getPrototypeOf(inner.Document.prototype)),
    "visibilitychange",
  ]);
  defineHandlers(
    { prototype: window },
    handlerNamesOf(inner).filter((name) => !(`on${name}` in window)),
  );
  forwardHandlers(library, window, evaluate);
  const replaceEvent = (value: unknown): void => Object.defineProperty(window, "event", { value, writable: true });
  Object.defineProperty(window, "event", { get: () => current, set: replaceEvent, configurable: true });
  joinWindow(library, window, guardFields);
}
