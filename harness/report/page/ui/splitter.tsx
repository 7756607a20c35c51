/** The grid of the three panes, with the two borders between them that the reader can move. */

import type { ComponentChildren, JSX } from "preact";
import { useLayoutEffect, useRef, useState } from "preact/hooks";
import { numberIn } from "./address.ts";
import { changeAddress, useField } from "./use-address.ts";

/** In percent of the grid. */
const limits = { min: 15, max: 85, step: 3 } as const;
const clamp = (percent: number): number => Math.round(Math.max(limits.min, Math.min(limits.max, percent)));

function usePercent(name: string): number | undefined {
  const percent = numberIn(useField(name));
  return percent === undefined ? undefined : clamp(percent);
}

/** `isWhole`: the main view is not about the selection, and takes the room of the details too. */
export function Panes({ isWhole, children }: { readonly isWhole: boolean; readonly children: ComponentChildren }): JSX.Element {
  const [left, top] = [usePercent("left"), usePercent("top")];
  return (
    <div class={isWhole ? "panes whole" : "panes"} style={{ "--left": left && `${left}%`, "--top": top && `${top}%` }}>
      {children}
      <Splitter name="left" percent={left} />
      <Splitter name="top" percent={top} />
    </div>
  );
}

function Splitter({ name, percent }: { readonly name: "left" | "top"; readonly percent: number | undefined }): JSX.Element {
  const own = useRef<HTMLHRElement>(null);
  const isVertical = name === "left";
  const percentAt = ({ x, y }: { readonly x: number; readonly y: number }): number => {
    const grid = own.current!.parentElement!.getBoundingClientRect();
    return clamp(100 * (isVertical ? (x - grid.x) / grid.width : (y - grid.y) / grid.height));
  };
  // Until the reader moves it, the style sheet decides.
  const [initial, setInitial] = useState<number>();
  useLayoutEffect(() => setInitial(percentAt(own.current!.getBoundingClientRect())), []);
  const press = (event: KeyboardEvent): void => {
    const by = (isVertical ? { ArrowLeft: -1, ArrowRight: 1 } : { ArrowUp: -1, ArrowDown: 1 })[event.key as never] as
      | number
      | undefined;
    if (by === undefined) return;
    event.preventDefault();
    changeAddress({ [name]: String(clamp(percentAt(own.current!.getBoundingClientRect()) + by * limits.step)) });
  };
  return (
    <hr
      ref={own}
      class={`splitter ${name}`}
      tabIndex={0}
      aria-label={isVertical ? "width of the story" : "height of the main view"}
      aria-orientation={isVertical ? "vertical" : "horizontal"}
      aria-valuenow={percent ?? initial}
      onKeyDown={press}
      onPointerDown={(event) => own.current!.setPointerCapture(event.pointerId)}
      onPointerMove={(event) => {
        if (own.current!.hasPointerCapture(event.pointerId)) changeAddress({ [name]: String(percentAt(event)) });
      }}
      onDblClick={() => changeAddress({ [name]: undefined })}
    />
  );
}
