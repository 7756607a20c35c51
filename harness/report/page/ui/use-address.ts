/**
 * Keeps the state of the view in the page's URL, and nowhere else. So a reload or a link restores all of it, and an address that is pasted into
 * an open page takes effect at once. A component reads the fields that it needs, and is rendered again when one of them changes.
 */

import { useLayoutEffect, useMemo, useState } from "preact/hooks";
import { type Changes, withChanges } from "./address.ts";

/** Browsers limit how often a page may replace its URL, and dragging changes the view with every frame. */
const delayMs = 200;

let fields = new URLSearchParams(location.hash.slice(1));
let timer: ReturnType<typeof setTimeout> | undefined;
const listeners = new Set<() => void>();

function publish(next: URLSearchParams): void {
  clearTimeout(timer);
  fields = next;
  for (const listener of listeners) listener();
}

addEventListener("hashchange", () => publish(new URLSearchParams(location.hash.slice(1))));

export function changeAddress(changes: Changes): void {
  publish(withChanges(fields, changes));
  timer = setTimeout(() => history.replaceState(null, "", `#${fields}`), delayMs);
}

/** For event handlers, which need no subscription. */
export function fieldNow(name: string): string | undefined {
  return fields.get(name) ?? undefined;
}

/** All values of a field. The list keeps its identity until they change. */
export function useValues(name: string): readonly string[] {
  const read = (): string => JSON.stringify(fields.getAll(name));
  const [, setSeen] = useState(read);
  useLayoutEffect(() => {
    const listener = (): void => setSeen(read());
    listeners.add(listener);
    listener();
    return () => void listeners.delete(listener);
  }, [name]);
  return useMemo(() => fields.getAll(name), [read()]);
}

export function useField(name: string): string | undefined {
  return useValues(name)[0];
}

/** A checkbox or a toggle. */
export function useFlag(name: string): [boolean, (isSet: boolean) => void] {
  return [useField(name) !== undefined, (isSet) => changeAddress({ [name]: isSet ? "yes" : undefined })];
}

/** A text that is empty by default. */
export function useText(name: string): [string, (text: string) => void] {
  return [useField(name) ?? "", (text) => changeAddress({ [name]: text || undefined })];
}
