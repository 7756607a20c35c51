/** The source around a place that the trace names, with its line marked. */

import type { JSX } from "preact";
import type { SourceFile } from "../html/model.ts";

/** The number of context lines before and after the marked line. */
const around = 3;

interface Props {
  readonly sources: readonly SourceFile[];
  /** "protocols/raft/replication.ts:133" */
  readonly site: string;
  /** A note on the marked line. */
  readonly note?: string | undefined;
}

export function Source({ sources, site, note }: Props): JSX.Element {
  const file = site.replace(/:\d+.*$/, "");
  const marked = Number(/:(\d+)/.exec(site)?.[1]);
  const lines = (sources.find((source) => source.file === file)?.lines ?? []).filter(
    ([line]) => Math.abs(line - marked) <= around,
  );
  const indent = Math.min(...lines.filter(([, text]) => text.trim() !== "").map(([, text]) => text.search(/\S/)));
  return (
    <figure class="source">
      <figcaption>
        <code>{site}</code> <span class="faint">{note}</span>
      </figcaption>
      {lines.length > 0 && (
        <pre>
          {lines.map(([line, text]) => (
            <code key={line} class={line === marked ? "marked" : ""}>
              <span class="line">{line}</span>
              <span style={{ "--indent": `${Math.max(0, text.search(/\S/) - indent) + 2}ch` }}>{text.slice(indent) || " "}</span>
            </code>
          ))}
        </pre>
      )}
    </figure>
  );
}
