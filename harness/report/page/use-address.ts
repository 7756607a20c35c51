/** Keeps what is looked at in the page's address, so that a link to it can be copied at any time. */

import { useCallback, useEffect, useRef } from "preact/hooks";
import { type Address, writeAddress } from "./address.ts";

/** The address follows the reader, but not each frame of a movement. */
const addressMs = 200;

/** What a reader does on the page, whatever it leads to. */
const touches = ["pointerdown", "click", "keydown", "wheel"] as const;

type Viewport = Required<Pick<Address, "from" | "to" | "axis">>;

/** Returns how the diagram says what it shows. */
export function useAddress(address: Address): (shown: Viewport) => void {
  const shown = useRef<Viewport | undefined>(undefined);
  const timer = useRef<number | undefined>(undefined);
  const isTouched = useRef(false);
  const latest = useRef(address);
  latest.current = address;
  const write = useCallback((): void => {
    clearTimeout(timer.current);
    timer.current = setTimeout(() => {
      // Before the reader does anything, the plain address says the same.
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
