/** The pane with the details of the selection, the cluster at its moment, and the diagram's filter and legend. */

import type { JSX } from "preact";
import { HistoryLegend } from "../history/history.tsx";
import type { Session } from "../run/session.ts";
import { Pane, type Tab, tabOf } from "../ui/pane.tsx";
import { useField } from "../ui/use-address.ts";
import { EventDetails } from "./event.tsx";
import { Filters } from "./filters.tsx";
import { Legend } from "./legend.tsx";
import { Logs } from "./logs.tsx";
import { InFlight, NodesTable } from "./nodes.tsx";

function tabsOf(session: Session): Tab[] {
  const { page, history } = session.report;
  const { nodes, names, groups } = session.filter;
  const hidden = nodes.size + names.size + groups.size;
  const hasDiagram = page.diagram !== undefined;
  const legends = (): JSX.Element => (
    <>
      {hasDiagram && <Legend />}
      <HistoryLegend history={history} />
    </>
  );
  const tabs: (Tab | false)[] = [
    { id: "event", title: "Details", render: () => <EventDetails session={session} /> },
    hasDiagram && { id: "nodes", title: "Nodes", render: () => <NodesTable session={session} /> },
    hasDiagram && { id: "flight", title: "In flight", render: () => <InFlight session={session} /> },
    page.logs !== undefined && { id: "logs", title: "Logs", hasToolbar: true, render: () => <Logs session={session} /> },
    hasDiagram && {
      id: "filter",
      title: hidden === 0 ? "Filter" : `Filter (${hidden})`,
      render: () => <Filters session={session} />,
    },
    { id: "legend", title: "Legend", render: legends },
  ];
  return tabs.filter((tab) => tab !== false);
}

export function DetailsPane({ session }: { readonly session: Session }): JSX.Element {
  const tabs = tabsOf(session);
  const current = tabOf(tabs, useField("details"));
  return (
    <Pane
      name="details"
      label="details"
      tabs={tabs}
      current={current}
      {...(current.id === "event" && { contentKey: session.choice })}
    />
  );
}
