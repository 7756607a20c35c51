/** A pane of the window: a row of tabs, and below it the chosen one, which scrolls on its own. */

import type { ComponentChildren, JSX } from "preact";
import { useLayoutEffect, useRef } from "preact/hooks";
import { changeAddress } from "./use-address.ts";

export interface Tab {
  readonly id: string;
  readonly title: string;
  readonly render: () => ComponentChildren;
  /** It has a toolbar, and scrolls only the part below that. */
  readonly hasToolbar?: true;
}

interface Props {
  /** Also the field of the address that has its tab. */
  readonly name: string;
  readonly label: string;
  readonly tabs: readonly Tab[];
  readonly current: Tab;
  /** The contents scroll back to their top when this changes. */
  readonly contentKey?: string;
  /** Stands above the tabs. */
  readonly children?: ComponentChildren;
}

export function tabOf(tabs: readonly Tab[], id: string | undefined): Tab {
  return tabs.find((tab) => tab.id === id) ?? tabs[0]!;
}

export function Pane({ name, label, tabs, current, contentKey, children }: Props): JSX.Element {
  const body = useRef<HTMLDivElement>(null);
  useLayoutEffect(() => {
    if (contentKey !== undefined) body.current!.scrollTop = 0;
  }, [contentKey]);
  const move = (event: KeyboardEvent): void => {
    const by = { ArrowLeft: -1, ArrowRight: 1 }[event.key];
    if (by === undefined) return;
    event.preventDefault();
    const next = tabs.at((tabs.indexOf(current) + by) % tabs.length)!;
    changeAddress({ [name]: next.id });
    document.getElementById(`${name}-${next.id}`)!.focus();
  };
  return (
    <section id={`${name}-pane`} class="pane" aria-label={label}>
      {children}
      <div role="tablist" aria-label={label} onKeyDown={move}>
        {tabs.map(({ id, title }) => (
          <button
            key={id}
            id={`${name}-${id}`}
            type="button"
            role="tab"
            aria-selected={id === current.id}
            tabIndex={id === current.id ? 0 : -1}
            onClick={() => changeAddress({ [name]: id })}
          >
            {title}
          </button>
        ))}
      </div>
      <div
        key={current.id}
        ref={body}
        role="tabpanel"
        aria-labelledby={`${name}-${current.id}`}
        class={current.hasToolbar ? "with-toolbar" : "scroller"}
        tabIndex={current.hasToolbar ? -1 : 0}
      >
        {current.render()}
      </div>
    </section>
  );
}

/** Scrolls the pane of an element, and nothing around it, until the part from `top` to `bottom` is visible. Both are in pixels of the window. */
export function reveal(
  element: Element,
  { top, bottom }: { top: number; bottom: number } = element.getBoundingClientRect(),
): void {
  const scroller = element.closest(".scroller")!;
  const start = scroller.getBoundingClientRect().top;
  const end = start + scroller.clientHeight;
  if (top < start) scroller.scrollTop += Math.floor(top - start);
  else if (bottom > end) scroller.scrollTop += Math.ceil(Math.min(bottom - end, top - start));
}
