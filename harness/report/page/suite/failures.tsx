/** The top of a suite's page: what went wrong, with a link to each failure's report and the command that replays it. */

import type { JSX } from "preact";
import type { SuiteFailure, SuiteRow } from "../../html/model.ts";
import { Copyable } from "../ui/copy.tsx";
import { movedCommand } from "../ui/moved-command.ts";

/** More expected violations than this are folded, since they would push everything else off the screen. */
const maxOpen = 5;

function Failure({ row, failure }: { readonly row: SuiteRow; readonly failure: SuiteFailure }): JSX.Element {
  const { folder, sentence, check, baseline, seed, foundAfter, sizes, otherSeeds, replay, ownFile } = failure;
  return (
    <div class={row.good ? "failure expected" : "failure"}>
      <a href={`./${folder}/report.html`}>{sentence}</a>
      <p>
        <strong>{row.name}</strong>: {check} is violated{baseline !== undefined && <strong> ({baseline})</strong>} (seed {seed},
        run {foundAfter})
      </p>
      <p class="faint">
        {sizes}
        {otherSeeds > 0 && `; ${otherSeeds} more seeds`}; <a href={`./${folder}/story.txt`}>story</a>{" "}
        <a href={`./${folder}/timeline.txt`}>timeline</a> <a href={`./${folder}/counterexample.yaml`}>scenario</a>
      </p>
      <Copyable what={`replay seed ${seed}`} text={movedCommand(replay, ownFile, location.href)} />
    </div>
  );
}

function failuresOf(row: SuiteRow): JSX.Element[] {
  if (row.failures.length > 0) return row.failures.map((failure) => <Failure key={failure.folder} row={row} failure={failure} />);
  if (row.good) return [];
  return [
    <p key={row.name} class="failure">
      <strong>{row.name}</strong>, {row.verdict}: {row.reason}
    </p>,
  ];
}

export function Failures({ rows }: { readonly rows: readonly SuiteRow[] }): JSX.Element {
  const unexpected = rows.filter(({ good }) => !good).flatMap(failuresOf);
  const expected = rows.filter(({ good }) => good).flatMap(failuresOf);
  return (
    <div id="failures">
      {unexpected.length > 0 && (
        <section aria-label="failures">
          <h2>
            Failures <span class="faint">{unexpected.length}</span>
          </h2>
          {unexpected}
        </section>
      )}
      {expected.length > 0 && (
        <details open={expected.length <= maxOpen}>
          <summary>
            <h2>
              Expected or known violations <span class="faint">{expected.length}</span>
            </h2>
          </summary>
          {expected}
        </details>
      )}
    </div>
  );
}
