/** The list of keyboard shortcuts, which "?" opens, and the keys of a list of steps. */

import type { JSX } from "preact";
import { useEffect, useRef } from "preact/hooks";

const keys = [
  ["← →", "from event to event"],
  ["↑ ↓", "from node to node; in the story, from step to step"],
  ["[ ]", "from step to step of the story"],
  ["Enter, Esc", "show only related events, show all events"],
  ["+ - 0", "zoom in, out, show all"],
  ["Page Up, Page Down", "earlier, later"],
  ["Ctrl and wheel, two fingers", "zoom"],
  ["?", "these keys"],
] as const;

/** The click handler of a step. It takes the focus, which Safari does not give to a button, so that keys reach the step. */
export const chooseStep =
  (onStep: () => void) =>
  ({ currentTarget }: { readonly currentTarget: HTMLElement }): void => {
    currentTarget.focus({ preventScroll: true });
    onStep();
  };

/** The key handler of a step: the up and down arrows choose its neighbours. */
export function moveAmongSteps(event: KeyboardEvent): void {
  const by = { ArrowUp: -1, ArrowDown: 1 }[event.key];
  if (by === undefined || event.ctrlKey || event.metaKey || event.altKey) return;
  event.preventDefault();
  const current = event.currentTarget as HTMLButtonElement;
  const all = [...current.closest("ol, table")!.querySelectorAll("button")];
  const next = all[all.indexOf(current) + by];
  next?.focus();
  next?.click();
}

export function Keys(): JSX.Element {
  const dialog = useRef<HTMLDialogElement>(null);
  useEffect(() => {
    const pressed = (event: KeyboardEvent): void => {
      const typing = event.target instanceof HTMLInputElement || event.target instanceof HTMLTextAreaElement;
      if (event.key === "?" && !typing) dialog.current!.showModal();
    };
    addEventListener("keydown", pressed);
    return () => removeEventListener("keydown", pressed);
  }, []);
  return (
    <>
      <button type="button" aria-label="keys" onClick={() => dialog.current!.showModal()}>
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
