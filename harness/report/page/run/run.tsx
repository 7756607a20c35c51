/**
 * The page of a run or of a recorded history. Below its header, three panes fill the window: a list, the main view, and the details of the
 * selection. Each scrolls on its own, and all follow one selection.
 */

import type { JSX } from "preact";
import { DetailsPane } from "../details/pane.tsx";
import { ListPane } from "../lists/pane.tsx";
import { Pane, tabOf } from "../ui/pane.tsx";
import { Panes } from "../ui/splitter.tsx";
import { useField } from "../ui/use-address.ts";
import { Header } from "./header.tsx";
import type { Report } from "./report.ts";
import { selectionTabs, useSession } from "./session.ts";
import { viewTabOf, viewTabs } from "./views.tsx";

export function RunView({ report }: { readonly report: Report }): JSX.Element {
  const viewTab = viewTabOf(report, useField("view"));
  const session = useSession(report, viewTab);
  const tabs = viewTabs(session);
  return (
    <main class="run">
      <Header session={session} />
      <Panes isWhole={!selectionTabs.view.includes(viewTab)}>
        <ListPane session={session} />
        <Pane name="view" label="main view" tabs={tabs} current={tabOf(tabs, viewTab)} />
        <DetailsPane session={session} />
      </Panes>
    </main>
  );
}
