/** The tabs of the main view. A page has those for which its run has data. */

import type { JSX } from "preact";
import type { RunPage } from "../../html/model.ts";
import { CodeComparison } from "../beside.tsx";
import { DiagramView } from "../diagram.tsx";
import { HistoryView } from "../history/history.tsx";
import { DashboardSection } from "../measures/dashboard.tsx";
import { MeasuresSection } from "../measures/measures.tsx";
import { RaceView } from "../race.tsx";
import { ClusterSection } from "../servers/cluster.tsx";
import { DisruptionsSection } from "../servers/disruptions/table.tsx";
import type { Tab } from "../ui/pane.tsx";
import { AnalysisView } from "./faults.tsx";
import { AboutView } from "./header.tsx";
import type { Report } from "./report.ts";
import type { Session } from "./session.ts";

interface ViewTab extends Omit<Tab, "render"> {
  readonly isIn: (page: RunPage) => unknown;
  readonly View: (props: { readonly session: Session }) => JSX.Element;
}

/** The table comes first, unless the failure is about none of its rows. */
function Overview({ session: { report } }: { readonly session: Session }): JSX.Element {
  const { page, history, faults } = report;
  const { disruptions, cluster, endUs } = page;
  const isTableFirst = page.verdict !== "invalid" || disruptions?.rows.some(({ hasViolation }) => hasViolation) === true;
  const chart = cluster && <ClusterSection cluster={cluster} operations={history.operations} faults={faults} endUs={endUs} />;
  return (
    <>
      {!isTableFirst && chart}
      <DisruptionsSection title="Standard disruptions" table={disruptions} hasSeeds={page.hasCampaignDisruptions === true} />
      {isTableFirst && chart}
    </>
  );
}

const views: readonly ViewTab[] = [
  { id: "diagram", title: "Diagram", hasToolbar: true, isIn: ({ diagram }) => diagram, View: DiagramView },
  { id: "history", title: "History", hasToolbar: true, isIn: ({ history }) => history?.operations.length, View: HistoryView },
  { id: "race", title: "Race", isIn: ({ cause }) => cause?.race, View: RaceView },
  { id: "servers", title: "Servers", isIn: ({ cluster, disruptions }) => cluster ?? disruptions, View: Overview },
  {
    id: "correct",
    title: "Correct code",
    isIn: ({ cause }) => cause?.departure,
    View: ({
      session: {
        report: { page },
        select,
      },
    }) => (
      <CodeComparison
        departure={page.cause!.departure!}
        sources={page.sources ?? []}
        verdict={page.headline}
        onStep={(event) => select({ event })}
      />
    ),
  },
  {
    id: "analysis",
    title: "Faults",
    isIn: ({ diagram, faults, necessity, noReturn }) => diagram && (faults.length || necessity?.length || noReturn),
    View: AnalysisView,
  },
  {
    id: "dashboard",
    title: "Dashboard",
    isIn: ({ dashboard }) => dashboard,
    View: ({ session: { report } }) => <DashboardSection dashboard={report.page.dashboard!} faults={report.faults} />,
  },
  {
    id: "measures",
    title: "Measures",
    isIn: ({ metrics, history }) => metrics ?? (history?.timed && history.operations.length),
    View: ({ session: { report } }) => <MeasuresSection page={report.page} records={report.view.records} />,
  },
  { id: "about", title: "This run", isIn: () => true, View: ({ session }) => <AboutView page={session.report.page} /> },
];

export function viewTabs(session: Session): Tab[] {
  return views
    .filter(({ isIn }) => isIn(session.report.page))
    .map(({ View, ...tab }) => ({ ...tab, render: () => <View session={session} /> }));
}

/** The id of the tab that is open: the chosen one, or else the one that says most about this kind of run. */
export function viewTabOf({ page }: Report, chosen: string | undefined): string {
  // With a monitor, the run is about what it saw.
  const wanted = [chosen, "race", page.disruptions && "servers", page.dashboard?.scores && "dashboard"];
  const ids = views.filter(({ isIn }) => isIn(page)).map(({ id }) => id);
  return wanted.find((id) => id !== undefined && ids.includes(id)) ?? ids[0]!;
}
