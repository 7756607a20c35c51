/** Two operations that raced, side by side. Choosing a step shows it in the diagram. */

import type { JSX } from "preact";
import type { PageCause } from "../html/model.ts";
import { ms } from "../words/text.ts";
import { chooseStep, moveAmongSteps } from "./ui/keys.tsx";

interface Props {
  readonly cause: PageCause;
  /** The selected record. */
  readonly cursor: number;
  /** Whether a record belongs to one of the operations that contradict each other. */
  readonly isDisputed: (n: number) => boolean;
  readonly onStep: (n: number) => void;
}

export function RaceSection({ cause: { race = ["", ""], steps }, cursor, isDisputed, onStep }: Props): JSX.Element {
  // A fault between two steps of the race belongs to it.
  const isRacing = ({ side }: PageCause["steps"][number]): boolean => side !== undefined;
  const rows = steps.slice(steps.findIndex(isRacing), steps.findLastIndex(isRacing) + 1);
  return (
    <section id="race" aria-labelledby="race-title">
      <h2 id="race-title">The race</h2>
      <table class="race">
        <thead>
          <tr>
            <th scope="col">time</th>
            <th scope="col">{race[0]}</th>
            <th scope="col">{race[1]}</th>
          </tr>
        </thead>
        <tbody>
          {rows.map(({ n, atUs, who, text, side, weight }) => (
            <tr key={n} class={isDisputed(n) ? `${weight} disputed` : weight}>
              <td class="time">{ms(atUs)} ms</td>
              {side === 1 && <td />}
              <td colSpan={side === undefined ? 2 : 1}>
                <button
                  type="button"
                  aria-current={n === cursor ? "step" : undefined}
                  onClick={chooseStep(() => onStep(n))}
                  onKeyDown={moveAmongSteps}
                >
                  <span class="who">{who}</span> {text}
                </button>
              </td>
              {side === 0 && <td />}
            </tr>
          ))}
        </tbody>
      </table>
    </section>
  );
}
