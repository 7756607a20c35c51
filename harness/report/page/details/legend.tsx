/** The legend of the diagram, drawn with its styles. */

import type { JSX } from "preact";

const tip = <path d="M44 7 L36 3 L36 11 Z" />;

/** The name of each sign, its class, and its shape. */
const signs: readonly (readonly [string, string, JSX.Element])[] = [
  [
    "delivered",
    "message",
    <>
      <path d="M1 7 H38" />
      {tip}
    </>,
  ],
  [
    "late",
    "late",
    <>
      <path d="M1 7 H38" stroke-dasharray="12 3" />
      {tip}
    </>,
  ],
  [
    "held back",
    "held",
    <>
      <path d="M1 7 H38" stroke-dasharray="2 4" />
      <path d="M16 3 h8 v8 h-8 Z" />
      {tip}
    </>,
  ],
  [
    "doubled",
    "doubled",
    <>
      <path d="M1 5 H38 M1 9 H38" />
      {tip}
    </>,
  ],
  [
    "lost",
    "lost",
    <>
      <path d="M1 7 H26" stroke-dasharray="6 4" />
      <path d="M24 3 l8 8 M24 11 l8 -8" />
    </>,
  ],
  [
    "cut off",
    "lost",
    <>
      <path d="M1 7 H26" stroke-dasharray="6 4" />
      <path d="M28 1 V13" stroke-width="2.5" />
    </>,
  ],
  [
    "dropped",
    "lost",
    <>
      <path d="M1 7 H36" />
      <path d="M32 3 l8 8 M32 11 l8 -8" />
    </>,
  ],
  ["fact", "fact", <path d="M23 1 L29 7 L23 13 L17 7 Z" />],
  ["timer", "faint", <path d="M23 3 a4 4 0 1 0 0.1 0 M23 7 v-3 M23 7 h2" fill="none" />],
  ["disk", "server", <path d="M20 4 h6 v6 h-6 Z" />],
  [
    "crash, down",
    "bad",
    <>
      <path d="M3 2 l10 10 M3 12 l10 -10" stroke-width="2.5" />
      <path d="M16 7 H44" stroke-dasharray="2 6" />
    </>,
  ],
  [
    "paused",
    "held",
    <>
      <path d="M4 2 v10 M9 2 v10" stroke-width="2.5" />
      <path d="M14 7 H44" stroke-dasharray="8 4" />
    </>,
  ],
  ["a handler waits", "server", <path d="M4 6 h38 v3 h-38 Z" opacity="0.45" />],
  ["it then overwrites a change", "bad", <path d="M4 6 h38 v3 h-38 Z" />],
  ["leader", "good", <path d="M4 1 h38 v12 h-38 Z" opacity="0.3" />],
  ["not a member", "faint", <path d="M1 7 H44" stroke-dasharray="1 4" />],
  ["repeated exchanges: zoom in to see them", "faint", <path d="M16 0 l3 4 l-3 5 l3 5 M28 0 l3 4 l-3 5 l3 5" />],
  ["restart", "good", <path d="M23 1 L29 12 L17 12 Z" />],
  ["succeeded", "good bar", <path d="M4 3 h38 v8 h-38 Z" />],
  ["contradicts another operation", "bad", <path d="M4 3 h38 v8 h-38 Z" />],
  ["outcome unknown", "info bar", <path d="M42 3 H4 V11 H42" stroke-dasharray="4 3" />],
];

export function Legend(): JSX.Element {
  return (
    <div class="legend" role="note" aria-label="legend">
      {signs.map(([name, look, shape]) => (
        <span key={name} class="sign">
          <svg width="46" height="14" viewBox="0 0 46 14" aria-hidden="true" class={look}>
            {shape}
          </svg>
          {name}
        </span>
      ))}
    </div>
  );
}
