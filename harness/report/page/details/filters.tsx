/** Chooses the nodes, messages and kinds of event that the diagram and the list of events show. */

import type { JSX } from "preact";
import { groupNames, toggleItem } from "../filter.ts";
import type { Session } from "../run/session.ts";
import { changeAddress } from "../ui/use-address.ts";

export function Filters({ session: { report, filter } }: { readonly session: Session }): JSX.Element {
  const { lanes, names } = report.view;
  const toggle = (field: string, hidden: ReadonlySet<string>) => (id: string) =>
    changeAddress({ [field]: [...toggleItem(hidden, id)] });
  return (
    <div class="filters">
      <Chips
        name="nodes"
        items={lanes.map(({ id }) => ({ id, text: id }))}
        hidden={filter.nodes}
        onToggle={toggle("without", filter.nodes)}
      />
      <Chips
        name="messages"
        items={names.map(({ name, count }) => ({ id: name, text: `${name} ${count}` }))}
        hidden={filter.names}
        onToggle={toggle("without-message", filter.names)}
        onOnly={(id) => changeAddress({ "without-message": names.map(({ name }) => name).filter((name) => name !== id) })}
      />
      <Chips
        name="also"
        items={groupNames.map((id) => ({ id, text: id }))}
        hidden={filter.groups}
        onToggle={toggle("without-kind", filter.groups)}
      />
      <button type="button" onClick={() => changeAddress({ without: [], "without-message": [], "without-kind": [] })}>
        reset the filter
      </button>
    </div>
  );
}

interface ChipsProps<T extends string> {
  readonly name: string;
  readonly items: readonly { readonly id: T; readonly text: string }[];
  readonly hidden: ReadonlySet<T>;
  readonly onToggle: (id: T) => void;
  readonly onOnly?: (id: T) => void;
}

function Chips<T extends string>({ name, items, hidden, onToggle, onOnly }: ChipsProps<T>): JSX.Element {
  return (
    <fieldset class="chips" aria-label={name}>
      <span class="name">{name}</span>
      {items.map(({ id, text }) => (
        <button
          key={id}
          type="button"
          aria-pressed={!hidden.has(id)}
          title={onOnly === undefined ? undefined : "double-click: only this one"}
          onClick={() => onToggle(id)}
          onDblClick={() => onOnly?.(id)}
        >
          {text}
        </button>
      ))}
    </fieldset>
  );
}
