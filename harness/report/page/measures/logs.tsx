/** The logs of all nodes in one list, with a filter. It follows the selected event, and choosing a line selects that in the diagram. */

import type { JSX } from "preact";
import { useEffect, useMemo, useRef, useState } from "preact/hooks";
import type { PageLogs } from "../../html/model.ts";
import { formatMoment } from "../ui/time.ts";

interface Props {
  readonly logs: PageLogs;
  /** The selected record. */
  readonly cursor: number;
  /** Whether the diagram has this record. */
  readonly isDrawn: (n: number) => boolean;
  readonly onCursor: (n: number) => void;
}

/** So many lines around the selected one are rendered at first, and each button adds as many. */
const pageSize = 200;
const severe: ReadonlySet<string> = new Set(["warning", "error", "fault"]);

export function LogsSection({ logs, cursor, isDrawn, onCursor }: Props): JSX.Element {
  const [query, setQuery] = useState("");
  const [node, setNode] = useState("");
  const [isSevereOnly, setSevereOnly] = useState(false);
  const [reach, setReach] = useState(pageSize);
  const nodes = useMemo(() => [...new Set(logs.lines.map((line) => line[2]))].sort(), [logs]);
  const lines = useMemo(() => {
    const wanted = query.toLowerCase();
    return logs.lines.filter(
      ([, , who, level, text]) =>
        (node === "" || who === node) && (!isSevereOnly || severe.has(level)) && text.toLowerCase().includes(wanted),
    );
  }, [logs, query, node, isSevereOnly]);
  const current = Math.max(
    0,
    lines.findLastIndex(([n]) => n <= cursor),
  );
  const first = Math.max(0, current - reach);
  const shown = lines.slice(first, current + reach);
  const list = useRef<HTMLOListElement>(null);
  useEffect(() => {
    const [box, row] = [list.current, list.current?.querySelector<HTMLElement>("[aria-current]")];
    // Only the list scrolls, so that the page stays where the reader has put it.
    if (box && row) box.scrollTop = row.offsetTop - box.clientHeight / 2;
  }, [current, lines]);
  return (
    <section class="logs">
      <p>
        <input
          type="search"
          aria-label="Filter the logs"
          placeholder="Filter"
          value={query}
          onInput={(event) => setQuery(event.currentTarget.value)}
        />{" "}
        <select aria-label="Node" value={node} onChange={(event) => setNode(event.currentTarget.value)}>
          <option value="">all nodes</option>
          {nodes.map((one) => (
            <option key={one}>{one}</option>
          ))}
        </select>{" "}
        <label>
          <input type="checkbox" checked={isSevereOnly} onChange={(event) => setSevereOnly(event.currentTarget.checked)} /> only
          warnings, errors and faults
        </label>{" "}
        <span class="faint" role="status">
          {shown.length} of {lines.length} matching lines{logs.left > 0 && `; run.log has ${logs.left} earlier ones`}
        </span>{" "}
        {shown.length < lines.length && (
          <button type="button" onClick={() => setReach(2 * reach)}>
            show more
          </button>
        )}
      </p>
      <ol ref={list}>
        {shown.map(([n, atUs, who, level, text], i) => (
          <li key={`${n} ${i}`} class={level}>
            <button
              type="button"
              disabled={!isDrawn(n)}
              aria-current={first + i === current ? "true" : undefined}
              onClick={() => onCursor(n)}
            >
              <span class="faint">{formatMoment(atUs)}</span>
              <span>{who}</span>
              <span class="level">{level}</span>
              <span>{text}</span>
            </button>
          </li>
        ))}
      </ol>
    </section>
  );
}
