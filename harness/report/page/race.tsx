/** Two operations that raced, side by side. */

import type { JSX } from "preact";
import { ms } from "../words/text.ts";
import { Entries } from "./lists/entries.tsx";
import { disputedClass } from "./lists/lines.tsx";
import type { Session } from "./run/session.ts";

export function RaceView({ session: { report, selection, choice, select } }: { readonly session: Session }): JSX.Element {
  const { steps, page } = report;
  // A fault between two steps of the race belongs to it.
  const first = steps.findIndex(({ side }) => side !== undefined);
  const rows = steps.slice(first, steps.findLastIndex(({ side }) => side !== undefined) + 1);
  const own = (selection.step ?? -1) - first;
  const isSelected = rows[own] !== undefined;
  return (
    <div id="race">
      <div class="race-head">
        <span>time</span>
        <span>{page.cause!.race![0]}</span>
        <span>{page.cause!.race![1]}</span>
      </div>
      <Entries
        items={rows}
        current={isSelected ? own : rows.findLastIndex(({ atUs }) => atUs <= (selection.atUs ?? 0))}
        isSelected={isSelected}
        choice={isSelected ? choice : undefined}
        look="race"
        classOf={({ weight, n }) => `${weight} ${disputedClass(report, n)}`}
        render={({ atUs, who, text, side }) => (
          <>
            <span class="time">{ms(atUs)} ms</span>
            <span class={`side-${side ?? "both"}`}>
              <span class="who">{who}</span> {text}
            </span>
          </>
        )}
        onChoose={(_, i) => select({ step: first + i + 1 })}
      />
    </div>
  );
}
