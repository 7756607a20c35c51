/** The pane with the search and the lists: the story, the events and the operations. While there is a query, it lists the results instead. */

import type { JSX } from "preact";
import { count } from "../../words/text.ts";
import { recordOf } from "../causes.ts";
import { type Target, writeTarget } from "../run/selection.ts";
import type { Session } from "../run/session.ts";
import { Pane, type Tab, tabOf } from "../ui/pane.tsx";
import { useField, useText } from "../ui/use-address.ts";
import { Entries } from "./entries.tsx";
import { EventLine, OperationLine, StepLine } from "./lines.tsx";
import { Story } from "./story.tsx";

interface Props {
  readonly session: Session;
}

function Events({ session: { report, events, selection, choice, select } }: Props): JSX.Element {
  const { record, atUs = 0 } = selection;
  return (
    <Entries
      items={events}
      current={record === undefined ? events.findLastIndex((one) => one.atUs <= atUs) : events.indexOf(record)}
      isSelected={record !== undefined}
      choice={choice}
      look="links"
      render={(one) => <EventLine report={report} record={one} />}
      onChoose={({ n }) => select({ event: n })}
    />
  );
}

function Operations({ session: { report, selection, choice, select } }: Props): JSX.Element {
  const { operations } = report.history;
  return (
    <Entries
      items={operations}
      current={selection.operation ?? operations.findLastIndex(({ fromUs }) => fromUs <= (selection.atUs ?? 0))}
      isSelected={selection.operation !== undefined}
      choice={choice}
      look="links"
      render={(operation) => <OperationLine report={report} operation={operation} />}
      onChoose={({ id }) => select({ operation: id })}
    />
  );
}

/** The index of the selected result, or -1. */
function currentResult({ found = [], selection }: Session): number {
  const selected = writeTarget(selection.target);
  return found.findIndex((target) => writeTarget(target) === selected);
}

function Results({ session }: Props): JSX.Element {
  const { report, found = [], choice, select } = session;
  const line = (target: Target): JSX.Element => {
    if ("step" in target) return <StepLine report={report} index={target.step - 1} />;
    if ("event" in target) return <EventLine report={report} record={recordOf(report.view, target.event)!} />;
    return <OperationLine report={report} operation={report.operations.get(target.operation)!} />;
  };
  const current = currentResult(session);
  if (found.length === 0) return <p class="faint">No step, operation or event has all these words.</p>;
  return (
    <Entries
      items={found}
      current={current}
      isSelected={current >= 0}
      choice={choice}
      look="links"
      render={line}
      onChoose={(target) => select(target)}
    />
  );
}

function Search({ session }: Props): JSX.Element {
  const [query, setQuery] = useText("search");
  const press = ({ key, shiftKey }: KeyboardEvent): void => {
    const { found = [], select } = session;
    const current = currentResult(session);
    if (key === "Escape") setQuery("");
    if (key === "Enter" && found.length > 0)
      select(found.at(shiftKey ? Math.max(0, current) - 1 : (current + 1) % found.length)!);
  };
  return (
    <input
      id="search"
      type="search"
      aria-label="search"
      placeholder="Search (/)"
      value={query}
      onInput={(event) => setQuery(event.currentTarget.value)}
      onKeyDown={press}
    />
  );
}

function tabsOf(session: Session): Tab[] {
  const { found, report } = session;
  if (found !== undefined)
    return [{ id: "results", title: count(found.length, "result"), render: () => <Results session={session} /> }];
  const { length } = report.history.operations;
  return [
    { id: "story", title: "Story", render: () => <Story session={session} /> },
    ...(report.page.diagram === undefined ? [] : [{ id: "events", title: "Events", render: () => <Events session={session} /> }]),
    ...(length === 0
      ? []
      : [{ id: "operations", title: count(length, "operation"), render: () => <Operations session={session} /> }]),
  ];
}

export function ListPane({ session }: Props): JSX.Element {
  const tabs = tabsOf(session);
  return (
    <Pane name="list" label="lists" tabs={tabs} current={tabOf(tabs, useField("list"))}>
      <Search session={session} />
    </Pane>
  );
}
