/** The browser entry point: reads the page's data and renders it. */

import { render } from "preact";
import { type Page, pageFormat } from "../html/model.ts";
import { reportOf } from "./run/report.ts";
import { RunView } from "./run/run.tsx";
import { SuiteView } from "./suite/suite.tsx";
import { setTimeUnit } from "./ui/time.ts";

const page = JSON.parse(document.getElementById("data")!.textContent!) as Page;
const root = document.getElementById("page")!;
if (page.format !== pageFormat) root.textContent = `expected a page of format ${pageFormat}, found ${page.format}`;
else if (page.page === "suite") render(<SuiteView page={page} />, root);
else {
  setTimeUnit(page.timeUnit ?? "ms");
  render(<RunView report={reportOf(page)} />, root);
}
