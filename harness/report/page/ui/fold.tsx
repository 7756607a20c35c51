/** A collapsed section of the page. Its contents are not rendered until it is opened. */

import type { ComponentChildren, JSX } from "preact";
import { useEffect, useState } from "preact/hooks";

interface Props {
  readonly id: string;
  readonly title: string;
  /** A short summary of the contents. */
  readonly note?: string;
  readonly isOpen?: boolean;
  readonly children: ComponentChildren;
}

export function Fold({ id, title, note, isOpen = false, children }: Props): JSX.Element {
  const [open, setOpen] = useState(isOpen);
  useEffect(() => {
    if (isOpen) setOpen(true);
  }, [isOpen]);
  return (
    <details id={id} class="fold" open={open} onToggle={(event) => setOpen(event.currentTarget.open)}>
      <summary>
        <h2>{title}</h2>
        {note !== undefined && <span class="faint">{note}</span>}
      </summary>
      {open && children}
    </details>
  );
}

/** Brings a part into view, unfolded. */
export function show(id: string): void {
  const part = document.getElementById(id);
  if (part instanceof HTMLDetailsElement) part.open = true;
  part?.scrollIntoView({ behavior: "smooth", block: "start" });
}
