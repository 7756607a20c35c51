/** The story: the steps that led to the violation or the outline of a run, the conclusions from them, and the checker's explanation. */

import type { JSX } from "preact";
import type { PageJudgement } from "../../html/model.ts";
import { AnomalyList } from "../history/anomalies.tsx";
import type { Session } from "../run/session.ts";
import { Entries } from "./entries.tsx";
import { disputedClass, OperationLine, StepLine } from "./lines.tsx";

function Rows({ title, lines }: { readonly title: string; readonly lines: readonly string[] }): JSX.Element {
  return (
    <>
      <h3>{title}</h3>
      <ul class="rows">
        {lines.map((line) => (
          <li key={line}>{line}</li>
        ))}
      </ul>
    </>
  );
}

export function Story({ session }: { readonly session: Session }): JSX.Element {
  const { report, selection, choice, select } = session;
  const { steps, page } = report;
  const { story, cause } = page;
  return (
    <div id="story">
      <Entries
        items={steps}
        current={selection.step ?? steps.findLastIndex(({ atUs }) => atUs <= (selection.atUs ?? 0))}
        isSelected={selection.step !== undefined}
        // A page opens with the beginning of its story.
        choice={session.isUntouched ? undefined : choice}
        look="steps"
        classOf={({ weight, n }) => `${weight} ${disputedClass(report, n)}`}
        render={(_, index) => <StepLine report={report} index={index} />}
        onChoose={(_, index) => select({ step: index + 1 })}
      />
      {story !== undefined && cause === undefined && story.left > 0 && (
        <p class="faint">The diagram has {story.left} more events.</p>
      )}
      {cause?.rows !== undefined && <Rows title="Rows that differ" lines={cause.rows} />}
      {cause?.remedy !== undefined && (
        <p>
          <strong>Remedy:</strong> {cause.remedy}
        </p>
      )}
      {cause?.sections?.map((section) => (
        <Rows key={section.title} {...section} />
      ))}
      {cause?.nearest !== undefined && <p>{cause.nearest}</p>}
      <Explanation session={session} />
    </div>
  );
}

function verdictText({ verdict, reason, model, anomalies }: PageJudgement): string {
  if (anomalies !== undefined) return reason;
  if (verdict === "valid")
    return `One ordering explains every response (model: ${model}): in the history, follow the line from tick to tick.`;
  if (verdict === "unknown") return `Undecided: ${reason}`;
  return model === undefined ? reason : `${reason} (model: ${model})`;
}

/** What the checker has found in the history. */
function Explanation({ session: { report, selection, select } }: { readonly session: Session }): JSX.Element | null {
  const { judged, operations } = report.history;
  if (judged === undefined) return null;
  const { core, anomalies } = judged;
  const link = (place: number): JSX.Element => (
    <button
      type="button"
      aria-pressed={place === selection.operation}
      onClick={() => select({ operation: operations[place]!.id })}
    >
      <OperationLine report={report} operation={operations[place]!} />
    </button>
  );
  return (
    <section id="explanation" aria-label="the checker's explanation">
      {anomalies !== undefined && <AnomalyList anomalies={anomalies} operation={link} />}
      {anomalies === undefined && core.length > 0 && (
        <>
          <h3>
            {core.length === 1 ? "This response cannot be correct" : `These ${core.length} operations cannot all be correct`}
          </h3>
          <ol class="links">
            {core.map((place) => (
              <li key={place}>{link(place)}</li>
            ))}
          </ol>
        </>
      )}
      {judged.reason !== report.page.sentence && <p class="faint">{verdictText(judged)}</p>}
      {judged.verdict === "valid" && judged.reason === report.page.sentence && <p>{verdictText(judged)}</p>}
    </section>
  );
}
