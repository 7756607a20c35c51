/** seedquake open: opens the newest report in a browser. */

import { readdirSync, statSync } from "node:fs";
import { join, resolve } from "node:path";
import open from "open";
import type { Add } from "../command.ts";
import { folderToRead } from "../reports-folder.ts";
import { exit, out } from "../terminal.ts";
import { UsageError } from "../usage.ts";

export const add: Add = (cli, end) => {
  cli
    .command("open")
    .description("open the newest report in a browser")
    .argument("[folder]", "a reports folder, or the folder of one failure", "reports")
    .option("--print", "only print the path")
    .addHelpText(
      "after",
      `
Examples:
  seedquake open
  seedquake open reports/raft-harsh-408
  seedquake open --print`,
    )
    .action(async (folder: string, { print }: { print?: boolean }) => {
      const page = findNewestPage(folderToRead(folder));
      out(page);
      if (print !== true)
        await open(page).catch((error: Error) => out(`(cannot open a browser: ${error.message}; open the file yourself)`));
      end(exit.asExpected);
    });
};

/** The pages that can be opened. */
const pages = ["index.html", "report.html"];

/** The page that was written last, in the folder or in one of its subfolders. If several were written together, the suite's page. */
export function findNewestPage(folder: string): string {
  const wanted = `${folder}: expected a folder with a report (index.html or report.html)`;
  const stat = statSync(folder, { throwIfNoEntry: false });
  if (stat === undefined) throw new UsageError(`${wanted}, found nothing; \`seedquake run\` writes one`, "no-report");
  if (!stat.isDirectory()) throw new UsageError(`${wanted}, found a file`, "no-report");
  const folders = readdirSync(folder, { withFileTypes: true })
    .filter((entry) => entry.isDirectory() && !entry.name.startsWith("."))
    .map(({ name }) => join(folder, name));
  const found = [folder, ...folders].flatMap((place) =>
    pages.flatMap((name) => {
      const path = join(place, name);
      const page = statSync(path, { throwIfNoEntry: false });
      return page === undefined ? [] : [{ path, at: page.mtimeMs }];
    }),
  );
  // One run writes all its pages within a second, and the suite's page last.
  const last = found.reduce((latest, { at }) => Math.max(latest, at), 0);
  const page = found.find(({ at }) => last - at < 1_000) ?? found[0];
  if (page === undefined) throw new UsageError(`${wanted}, found none in it; \`seedquake run\` writes one`, "no-report");
  return resolve(page.path);
}
