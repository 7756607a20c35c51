/** The HTML reports: a page of each failure in its folder, and one of the whole suite. */

import type { PageParts, Reporter, RunFile } from "../reporter.ts";
import { htmlDocument, pageIn } from "./document.ts";
import type { OtherReport } from "./model.ts";
import { type RecordedHistory, recordedPage } from "./recorded-page.ts";
import { runPage } from "./run-page.ts";
import { suitePage } from "./suite-page.ts";

export const htmlFile: RunFile = {
  name: "report.html",
  render: (reported, setting) => htmlDocument(runPage(reported, setting), setting.page),
};

export const htmlReporter: Reporter = {
  name: "html",
  doc: "every scenario on one page, with a link to each failure's page",
  file: "index.html",
  render: (suite, setting) => htmlDocument(suitePage(suite, setting), setting.page),
};

/**
 * An older index.html with the reports that its folder holds now; undefined if it is not of this version. `others`: the reports beside those
 * that the page has itself.
 */
export function withOthers(
  html: string,
  others: (own: ReadonlySet<string>) => readonly OtherReport[],
  parts: PageParts,
): string | undefined {
  const page = pageIn(html);
  if (page?.page !== "suite") return undefined;
  const own = page.scenarios.flatMap(({ failures }) => failures.map(({ folder }) => decodeURIComponent(folder)));
  return htmlDocument({ ...page, others: others(new Set(own)) }, parts);
}

/** The page of a history that was recorded anywhere. */
export function historyHtml(history: RecordedHistory, parts: PageParts): string {
  return htmlDocument(recordedPage(history), parts);
}
