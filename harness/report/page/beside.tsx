/** Shows the mutant and the correct code side by side, at the first event where they differ. */

import type { JSX } from "preact";
import type { PageCause, SourceFile } from "../html/model.ts";
import { ms } from "../words/text.ts";
import { Source } from "./source.tsx";

interface Props {
  readonly departure: NonNullable<PageCause["departure"]>;
  readonly sources: readonly SourceFile[];
  /** "election safety is violated" */
  readonly verdict: string;
  readonly onStep: (n: number) => void;
}

export function CodeComparison({ departure, sources, verdict, onStep }: Props): JSX.Element {
  const { n, atUs, node, occasion, right, wrong, sites, mends } = departure;
  const side = (title: string, effects: readonly string[], site: string | undefined, end: string, look: string): JSX.Element => (
    <div class={look}>
      <h4>{title}</h4>
      {effects.length === 0 ? <p>does nothing more</p> : effects.map((effect) => <p key={effect}>{effect}</p>)}
      {site !== undefined && <Source sources={sources} site={site} />}
      <p class="end">{end}</p>
    </div>
  );
  return (
    <section id="beside" aria-labelledby="beside-title">
      <h2 id="beside-title">Where the correct code behaves differently</h2>
      <p>
        <button type="button" class="link" onClick={() => onStep(n)}>
          {ms(atUs)} ms
        </button>
        {node !== "" && `, ${node}`}
        {occasion !== "" && ` ${occasion}`}. Until then both runs are the same.
      </p>
      <div class="beside">
        {side("this run", wrong, sites.wrong, verdict, "invalid")}
        {side("the correct code", right, sites.right, mends ? "nothing is violated" : "something is violated there too", "valid")}
      </div>
    </section>
  );
}
