/** Reports the files of a chart, and those of the local charts that it depends on. */

import { existsSync, readFileSync } from "node:fs";
import { join, resolve } from "node:path";
import { reportPaths } from "../../../common/inputs.ts";

/** `helm dependency update` writes these from what Chart.yaml lists, and they are seldom committed. */
const downloaded = /(?:^|\/)(?:charts\/(?:[^/]+\.tgz)?|Chart\.lock)$/.source;

/** `chart`: a folder or an archive. A template can read any file of the folder. */
export function reportChart(chart: string): void {
  const charts = new Set([resolve(chart)]);
  for (const folder of charts) {
    reportPaths([folder], { pattern: `^(?!.*${downloaded})` });
    reportPaths([folder], { pattern: downloaded, mayBeUntracked: true });
    const file = join(folder, "Chart.yaml");
    const text = existsSync(file) ? readFileSync(file, "utf8") : "";
    for (const [, path] of text.matchAll(/\bfile:\/\/([^"',}#\r\n]+)/g)) charts.add(resolve(folder, path!.trim()));
  }
}
