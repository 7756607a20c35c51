/** The keys that work everywhere on the page of a run, and the list of all keys. */

import type { JSX } from "preact";
import { useLayoutEffect, useRef } from "preact/hooks";
import { changeAddress } from "../ui/use-address.ts";
import { type Session, stepEvent, stepStory, togglePin } from "./session.ts";

const keys = [
  ["[ ]", "previous and next step of the story"],
  ["← →", "previous and next event; in a row of tabs, another tab"],
  ["↑ ↓", "in a list, previous and next entry; in the diagram, another node"],
  ["/", "search; Enter goes to the next result"],
  ["1 2 3", "focus the list, the main view, the details"],
  ["m", "switch between the story's messages and all"],
  ["r", "highlight only the events that are related to the selection"],
  ["Esc", "end the search and the highlighting"],
  ["+ - 0", "in a drawing: zoom in, zoom out, show all"],
  ["Page Up, Page Down", "in a drawing: earlier, later"],
  ["Ctrl and wheel, two fingers", "zoom"],
  ["?", "these keys"],
] as const;

function focusPane(name: string): void {
  const body = document.querySelector<HTMLElement>(`#${name}-pane [role=tabpanel]`)!;
  (body.querySelector<HTMLElement>("canvas, .entries [tabindex='0']") ?? body).focus({ preventScroll: true });
}

function actionsOf(session: Session, showKeys: () => void): Readonly<Record<string, () => void>> {
  return {
    "[": () => stepStory(session, -1),
    "]": () => stepStory(session, 1),
    ArrowLeft: () => stepEvent(session, -1),
    ArrowRight: () => stepEvent(session, 1),
    "/": () => document.getElementById("search")!.focus(),
    1: () => focusPane("list"),
    2: () => focusPane("view"),
    3: () => focusPane("details"),
    m: () => changeAddress({ messages: session.filter.hasAllMessages ? "story" : "all" }),
    r: () => togglePin(session),
    Escape: () => changeAddress({ pin: undefined, search: undefined }),
    "?": showKeys,
  };
}

/** A choice may remove the button that made it. The focus then stays in that pane, instead of falling back to the document. */
function useKeptFocus(): void {
  const pane = document.activeElement?.closest(".pane")?.id;
  useLayoutEffect(() => {
    if (pane !== undefined && document.activeElement === document.body) focusPane(pane.replace("-pane", ""));
  });
}

export function Keys({ session }: { readonly session: Session }): JSX.Element {
  const dialog = useRef<HTMLDialogElement>(null);
  const showKeys = (): void => dialog.current!.showModal();
  useKeptFocus();
  useLayoutEffect(() => {
    const pressed = (event: KeyboardEvent): void => {
      const isTyping = event.target instanceof Element && event.target.closest("input, textarea, select, dialog") !== null;
      // Many keyboards need AltGr for a bracket, which Windows reports as Ctrl and Alt.
      const isModified = (event.ctrlKey || event.metaKey || event.altKey) && !event.getModifierState("AltGraph");
      const action = actionsOf(session, showKeys)[event.key];
      if (action === undefined || isTyping || isModified || event.defaultPrevented) return;
      event.preventDefault();
      action();
    };
    addEventListener("keydown", pressed);
    return () => removeEventListener("keydown", pressed);
  });
  return (
    <>
      <button type="button" aria-label="keys" onClick={showKeys}>
        ?
      </button>
      <dialog ref={dialog} aria-label="keys">
        <table class="necessity">
          <caption>Keyboard shortcuts</caption>
          <tbody>
            {keys.map(([key, what]) => (
              <tr key={key}>
                <th scope="row">{key}</th>
                <td>{what}</td>
              </tr>
            ))}
          </tbody>
        </table>
        <form method="dialog">
          <button type="submit">close</button>
        </form>
      </dialog>
    </>
  );
}
