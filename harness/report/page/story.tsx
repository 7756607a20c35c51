/** What happened, step by step: the events that led to the violation, or the outline of a run without one. Choosing one shows it in the diagram. */

import type { JSX } from "preact";
import type { RunPage, StoryStep } from "../html/model.ts";
import { CodeComparison } from "./beside.tsx";
import { chooseStep, moveAmongSteps } from "./ui/keys.tsx";
import { formatMoment } from "./ui/time.ts";

interface Props {
  readonly page: RunPage;
  readonly steps: readonly StoryStep[];
  /** The selected record. */
  readonly cursor: number;
  /** Whether a record belongs to one of the operations that contradict each other. */
  readonly isDisputed: (n: number) => boolean;
  readonly onStep: (n: number) => void;
}

const words = { violation: "violation", fault: "fault", operation: "client", fact: "node", message: "message" } as const;

export function StorySection({ page, steps, cursor, isDisputed, onStep }: Props): JSX.Element {
  const { story, cause } = page;
  return (
    <section id="story" aria-labelledby="story-title">
      <h2 id="story-title">{cause === undefined ? "What happened" : "What led to it"}</h2>
      {cause?.rows !== undefined && (
        <>
          <h3>Rows that differ</h3>
          <ul class="rows">
            {cause.rows.map((row) => (
              <li key={row}>{row}</li>
            ))}
          </ul>
        </>
      )}
      {cause?.remedy !== undefined && (
        <p>
          <strong>Remedy:</strong> {cause.remedy}
        </p>
      )}
      <ol class="steps">
        {steps.map((step, i) => (
          <Step
            key={i}
            step={step}
            nth={i + 1}
            isCurrent={step.n === cursor && step.n !== 0}
            isDisputed={isDisputed(step.n)}
            onStep={onStep}
          />
        ))}
      </ol>
      {story !== undefined && cause === undefined && story.left > 0 && (
        <p class="faint">{story.left} more events are in the diagram.</p>
      )}
      {cause?.sections?.map(({ title, lines }) => (
        <div key={title}>
          <h3>{title}</h3>
          <ul class="rows">
            {lines.map((line) => (
              <li key={line}>{line}</li>
            ))}
          </ul>
        </div>
      ))}
      {cause?.nearest !== undefined && <p>{cause.nearest}</p>}
      {cause?.departure !== undefined && (
        <CodeComparison departure={cause.departure} sources={page.sources ?? []} verdict={page.headline} onStep={onStep} />
      )}
    </section>
  );
}

function Step({
  step,
  nth,
  isCurrent,
  isDisputed,
  onStep,
}: {
  readonly step: StoryStep;
  readonly nth: number;
  readonly isCurrent: boolean;
  readonly isDisputed: boolean;
  readonly onStep: (n: number) => void;
}): JSX.Element {
  const { n, atUs, who, text, aside, changes = [], details = [], weight } = step;
  return (
    <li class={isDisputed ? `${weight} disputed` : weight}>
      <button
        type="button"
        aria-current={isCurrent ? "step" : undefined}
        onClick={chooseStep(() => onStep(n))}
        onKeyDown={moveAmongSteps}
      >
        <span class="number">{nth}</span>
        <span class="time">{step.time ?? formatMoment(atUs)}</span>
        <span class="who">{weight === "violation" ? "" : who}</span>
        <span class="text">
          <span class="hidden">{words[weight]}: </span>
          {text}
          {aside !== undefined && <span class="faint"> {aside}</span>}
          {details.map((detail) => (
            <span key={detail} class="detail">
              {detail}
            </span>
          ))}
          {changes.map((change) => (
            <span key={change} class="change">
              {change}
            </span>
          ))}
        </span>
      </button>
    </li>
  );
}
