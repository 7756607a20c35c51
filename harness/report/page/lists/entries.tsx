/** A list whose entries can be selected. It scrolls to the selection, is one stop of the Tab key, and renders only a part of many entries. */

import type { ComponentChildren, JSX } from "preact";
import { useLayoutEffect, useRef, useState } from "preact/hooks";
import { reveal } from "../ui/pane.tsx";

interface Props<T> {
  readonly items: readonly T[];
  /** The index of the selected entry, or else of the nearest one. */
  readonly current: number;
  readonly isSelected: boolean;
  /** The list scrolls to the current entry whenever this changes. Undefined if another list in its pane does that. */
  readonly choice: string | undefined;
  readonly look: string;
  readonly classOf?: (item: T) => string | undefined;
  readonly render: (item: T, index: number) => ComponentChildren;
  readonly onChoose: (item: T, index: number) => void;
}

/** So many entries are rendered on each side of the current one, and each button adds as many. */
const reach = 150;

/** The rendered range stays while the current entry is in it, so that the list does not jump under the pointer. */
function useRange(current: number, length: number): [first: number, end: number, extend: (by: number) => void] {
  const range = useRef({ first: 0, end: 0 });
  const [, update] = useState(range.current);
  if (current < range.current.first || current >= range.current.end)
    range.current = { first: current - reach, end: current + reach };
  const { first, end } = range.current;
  const extend = (by: number): void => {
    range.current = by < 0 ? { first: first + by, end } : { first, end: end + by };
    update(range.current);
  };
  return [Math.max(0, first), Math.min(length, end), extend];
}

export function Entries<T>({ items, isSelected, choice, look, classOf, render, onChoose, ...props }: Props<T>): JSX.Element {
  const current = Math.max(0, props.current);
  const list = useRef<HTMLOListElement>(null);
  const [first, end, extend] = useRange(current, items.length);
  const hadFocus = list.current?.contains(document.activeElement);
  useLayoutEffect(() => {
    const row = list.current!.querySelector<HTMLElement>("[tabindex='0']");
    if (row === null) return;
    if (hadFocus) row.focus({ preventScroll: true });
    if (choice !== undefined || hadFocus) reveal(row);
  }, [choice, current, items.length]);
  const move = (event: KeyboardEvent): void => {
    const next = { ArrowUp: current - 1, ArrowDown: current + 1, Home: 0, End: items.length - 1 }[event.key];
    if (next === undefined || event.ctrlKey || event.metaKey || event.altKey) return;
    event.preventDefault();
    if (items[next] !== undefined) onChoose(items[next], next);
  };
  const more = (left: number, by: number, text: string): JSX.Element | false =>
    left > 0 && (
      <button type="button" class="more" onClick={() => extend(by)}>
        show more of the {left} {text}
      </button>
    );
  return (
    <>
      {more(first, -reach, "earlier ones")}
      <ol ref={list} class={`entries ${look}`}>
        {items.slice(first, end).map((item, i) => (
          <li key={first + i} class={classOf?.(item)}>
            <button
              type="button"
              tabIndex={first + i === current ? 0 : -1}
              aria-current={first + i === current && isSelected ? "true" : undefined}
              onKeyDown={move}
              onClick={({ currentTarget }) => {
                // Safari gives no focus to a button.
                currentTarget.focus({ preventScroll: true });
                onChoose(item, first + i);
              }}
            >
              {render(item, first + i)}
            </button>
          </li>
        ))}
      </ol>
      {more(items.length - end, reach, "later ones")}
    </>
  );
}
