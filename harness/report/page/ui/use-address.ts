/** Keeps the view state in the page's URL, so that a link to it can be copied at any time. */

import { useCallback, useEffect, useRef } from "preact/hooks";
import { type Address, writeAddress } from "./address.ts";

/** URL updates are delayed, so that they do not happen on every frame. */
const addressMs = 200;

/** The events that count as user interaction. */
const touches = ["pointerdown", "click", "keydown", "wheel"] as const;

type Viewport = Required<Pick<Address, "from" | "to" | "axis">>;

/** Returns the callback through which the diagram reports its viewport. */
export function useAddress(address: Address): (shown: Viewport) => void {
  const shown = useRef<Viewport | undefined>(undefined);
  const timer = useRef<number | undefined>(undefined);
  const isTouched = useRef(false);
  const latest = useRef(address);
  latest.current = address;
  const write = useCallback((): void => {
    clearTimeout(timer.current);
    timer.current = setTimeout(() => {
      // Until the user interacts, the URL needs no fragment.
      if (!isTouched.current) return;
      history.replaceState(null, "", writeAddress({ ...latest.current, ...shown.current }) || location.pathname);
    }, addressMs) as unknown as number;
  }, []);
  useEffect(() => {
    const touch = (): void => {
      isTouched.current = true;
    };
    for (const kind of touches) document.addEventListener(kind, touch, { capture: true, once: true });
    return () => touches.forEach((kind) => void document.removeEventListener(kind, touch, { capture: true }));
  }, []);
  useEffect(write, [address.event, address.operation, address.filter]);
  return useCallback((now: Viewport): void => {
    shown.current = now;
    write();
  }, []);
}
