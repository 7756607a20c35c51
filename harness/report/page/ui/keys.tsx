/** The list of keyboard shortcuts, which "?" opens. */

import type { JSX } from "preact";
import { useEffect, useRef } from "preact/hooks";

const keys = [
  ["← →", "from event to event"],
  ["↑ ↓", "from node to node"],
  ["[ ]", "from step to step of the story"],
  ["Enter, Esc", "show only related events, show all events"],
  ["+ - 0", "zoom in, out, show all"],
  ["Page Up, Page Down", "earlier, later"],
  ["Ctrl and wheel, two fingers", "zoom"],
  ["?", "these keys"],
] as const;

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
