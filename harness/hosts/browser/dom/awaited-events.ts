/**
 * Notices that a page waits for an event which never comes, because style sheets have no effect, and images and media do not load.
 *
 * An app may remove an item when its row has faded out. It is correct, but would keep the item here. So an element with a listener for such
 * an event is a limit of the DOM. React adds its own listeners for every event, and keeps those of the app in the props of each element.
 * So React's listeners do not count, and the props do. An element is examined after the code that has added or changed it.
 */

import { entryOf } from "../apis/events.ts";
import { intercept, type Library, type Loose } from "./library.ts";
import { noteLimit } from "./limits.ts";

/** By the name of React's prop: the type of each event. */
const eventsOf = (props: string): [string, string][] => props.split(" ").map((name) => [`on${name}`, name.toLowerCase()]);

const ofStyles = eventsOf("AnimationStart AnimationIteration AnimationEnd TransitionRun TransitionStart TransitionEnd");
const ofMedia = [...ofStyles, ...eventsOf("LoadedMetadata LoadedData CanPlay CanPlayThrough Ended")];
const byElement: Readonly<Record<string, typeof ofStyles>> = {
  img: [...ofStyles, ...eventsOf("Load")],
  audio: ofMedia,
  video: ofMedia,
};
const isOfStyles = (type: unknown): boolean => ofStyles.some(([, one]) => one === type);

function awaitedBy(target: Loose): string[] {
  const keys = Object.keys(target);
  const props = target[keys.find((key) => key.startsWith("__reactProps$"))!];
  const isRoot = keys.some((key) => key.startsWith("_reactListening"));
  const listeners = [...entryOf(target).listeners.all];
  return (byElement[target.localName] ?? ofStyles).flatMap(([prop, type]) => {
    // React listens at its root in both phases, and directly for events that do not bubble.
    const ofReact = isOfStyles(type) ? (isRoot ? 2 : 0) : props === undefined ? 0 : 1;
    const hasHandler = props?.[prop] || target[`on${type}`] || target.hasAttribute?.(`on${type}`);
    return hasHandler || listeners.filter((one) => one.type === type).length > ofReact ? type : [];
  });
}

export function watchAwaitedEvents({ inner, keys, targetPrototype }: Library, window: Loose): void {
  const changed = new Set<Loose>();
  function examine(): void {
    // The loop also visits what it adds. The events of styles bubble.
    for (const target of changed) {
      for (const type of awaitedBy(target))
        noteLimit(type, `waits for the event ${type}, which the simulated browser never fires`);
      if (target !== window) changed.add(target.parentNode ?? window);
    }
    changed.clear();
  }
  function mark(target: Loose): void {
    if (changed.size === 0) queueMicrotask(examine);
    changed.add(target);
  }
  for (const hook of [keys.connectedToDocument, keys.onSetAttribute, keys.onRemoveAttribute])
    intercept(inner.Element.prototype, hook, mark);
  intercept(targetPrototype, "addEventListener", (target, [type]) => {
    if (target instanceof inner.Node && (isOfStyles(type) || target.localName in byElement)) mark(target);
  });
}
