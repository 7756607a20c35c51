/** The browser entry point: reads the page's data and renders it. */

import { type JSX, render } from "preact";
import { useState } from "preact/hooks";
import { type Page, pageFormat } from "../html/model.ts";
import type { Theme } from "./draw/theme.ts";
import { RunView } from "./run.tsx";
import { SuiteView } from "./suite/suite.tsx";
import { show } from "./ui/fold.tsx";
import { setTimeUnit } from "./ui/time.ts";

const sections = [
  ["story", "story"],
  ["diagram", "diagram"],
  ["logs", "logs"],
  ["history", "history"],
  ["follow", "follow"],
  ["measures", "measures"],
] as const;

function App({ page }: { readonly page: Page }): JSX.Element {
  const [theme, setTheme] = useState<Theme>("system");
  const choose = (next: Theme): void => {
    if (next === "system") delete document.documentElement.dataset["theme"];
    else document.documentElement.dataset["theme"] = next;
    setTheme(next);
  };
  const has: Readonly<Record<string, boolean>> =
    page.page === "suite"
      ? {}
      : {
          story: page.diagram !== undefined,
          diagram: page.diagram !== undefined,
          logs: page.logs !== undefined,
          history: page.history !== undefined,
          follow: page.diagram !== undefined && (page.history?.operations.length ?? 0) > 0,
          measures: page.metrics !== undefined || (page.history?.timed === true && page.history.operations.length > 0),
        };
  return (
    <>
      <nav aria-label="parts of this page">
        {sections.flatMap(([id, name]) =>
          has[id] === true
            ? [
                <a
                  key={id}
                  href={`#${id}`}
                  onClick={(event) => {
                    // The URL holds the view state.
                    event.preventDefault();
                    show(id);
                  }}
                >
                  {name}
                </a>,
              ]
            : [],
        )}
        <label class="theme">
          <span class="hidden">colours</span>
          <select value={theme} onChange={(event) => choose(event.currentTarget.value as Theme)}>
            <option value="system">system</option>
            <option value="light">light</option>
            <option value="dark">dark</option>
          </select>
        </label>
      </nav>
      {page.page === "suite" ? <SuiteView page={page} /> : <RunView page={page} theme={theme} />}
    </>
  );
}

const page = JSON.parse(document.getElementById("data")!.textContent!) as Page;
const root = document.getElementById("page")!;
if (page.page === "run") setTimeUnit(page.timeUnit ?? "ms");
if (page.format === pageFormat) render(<App page={page} />, root);
else root.textContent = `expected a page of format ${pageFormat}, found ${page.format}`;
