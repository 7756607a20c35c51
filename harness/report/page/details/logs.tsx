/** The logs of all nodes in one list, with a filter. It follows the selection, and choosing a line selects its event. */

import type { JSX } from "preact";
import { useMemo, useState } from "preact/hooks";
import type { PageLogs } from "../../html/model.ts";
import { count } from "../../words/text.ts";
import { Entries } from "../lists/entries.tsx";
import type { Session } from "../run/session.ts";
import { formatMoment } from "../ui/time.ts";
import { useFlag, useText } from "../ui/use-address.ts";
import { cursorOf } from "./nodes.tsx";

const severe: ReadonlySet<string> = new Set(["warning", "error", "fault"]);

export function Logs({ session }: { readonly session: Session }): JSX.Element {
  const { report, choice, select } = session;
  const logs = report.page.logs!;
  const [query, setQuery] = useText("log");
  const [node, setNode] = useText("log-node");
  const [isSevereOnly, setSevereOnly] = useFlag("log-severe");
  const nodes = useMemo(() => [...new Set(logs.lines.map((line) => line[2]))].sort(), []);
  const lines = useMemo(() => {
    const wanted = query.toLowerCase();
    return logs.lines.filter(
      ([, , who, level, text]) =>
        (node === "" || who === node) && (!isSevereOnly || severe.has(level)) && text.toLowerCase().includes(wanted),
    );
  }, [query, node, isSevereOnly]);
  const cursor = cursorOf(session);
  // Several lines may share a record, and the diagram of a long run lacks some, so the selection alone does not identify a line.
  const [chosen, setChosen] = useState<{ readonly line: (typeof lines)[number]; readonly cursor: number }>();
  const own = chosen?.cursor === cursor ? lines.indexOf(chosen.line) : -1;
  const current = own >= 0 ? own : lines.findLastIndex(([n]) => n <= cursor);
  const choose = (line: (typeof lines)[number]): void => {
    const isDrawn = report.view.placeOf.has(line[0]);
    setChosen({ line, cursor: isDrawn ? line[0] : cursor });
    if (isDrawn) select({ event: line[0] });
  };
  return (
    <>
      <div class="toolbar">
        <input
          type="search"
          aria-label="Filter the logs"
          placeholder="Filter"
          value={query}
          onInput={(event) => setQuery(event.currentTarget.value)}
        />
        <select aria-label="Node" value={node} onChange={(event) => setNode(event.currentTarget.value)}>
          <option value="">all nodes</option>
          {nodes.map((one) => (
            <option key={one}>{one}</option>
          ))}
        </select>
        <label>
          <input type="checkbox" checked={isSevereOnly} onChange={(event) => setSevereOnly(event.currentTarget.checked)} /> only
          warnings, errors and faults
        </label>
        <span class="faint" role="status">
          {count(lines.length, "line")}
          {logs.left > 0 && `; run.log has ${logs.left} earlier ones`}
        </span>
      </div>
      <div class="scroller">
        <Entries
          items={lines}
          current={current}
          isSelected={own >= 0 || lines[current]?.[0] === cursor}
          choice={choice}
          look="logs"
          classOf={(line) => line[3]}
          render={logLine}
          onChoose={choose}
        />
      </div>
    </>
  );
}

function logLine([, atUs, who, level, text]: PageLogs["lines"][number]): JSX.Element {
  return (
    <>
      <span class="faint">{formatMoment(atUs)}</span>
      <span>{who}</span>
      <span>{level}</span>
      <span>{text}</span>
    </>
  );
}
