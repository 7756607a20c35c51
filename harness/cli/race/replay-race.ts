/** seedquake replay for a race file: runs only the tests that are involved, and tries the race again. */

import { inFolder } from "../../report/index.ts";
import { inFreeFolder } from "../../report/reported-run.ts";
import { visible } from "../../report/words/text.ts";
import { ensureWritable, writeRun } from "../../report/write.ts";
import { routesOf } from "../../web/test-suites/findings.ts";
import { onConsole } from "../consent.ts";
import { folderToWrite } from "../reports-folder.ts";
import { out, write } from "../terminal.ts";
import { UsageError } from "../usage.ts";
import { campaignOf, commandLineOf, reportedFindings } from "./campaign.ts";
import { consoleText } from "./console.ts";
import { checkPlatform, chooseIsolation } from "./isolation.ts";
import { withObservedProblem } from "./observed.ts";
import { exitStatusOf, raceSetting } from "./outcome.ts";
import { readRaceFile, saveRace } from "./race-file.ts";
import { runTests } from "./run-tests.ts";
import { RaceSecrets, refuseMissing, withSecretValues } from "./secrets.ts";
import { failingFindings, summaryOf, testName } from "./summary.ts";

/** `flags`: those of `replay`. */
export async function replayRace(file: string, flags: { readonly out: string; readonly save?: string }): Promise<number> {
  checkPlatform();
  const { out: folder, save, ...others } = flags;
  const [unused] = Object.keys(others).filter((name) => name !== "live" && name !== "isolation");
  if (unused !== undefined) {
    const flag = `--${unused.replace(/[A-Z]/g, (letter) => `-${letter.toLowerCase()}`)}`;
    throw new UsageError(`${flag}: this option does not apply to a race that was found with tests; remove it`, "command-line");
  }
  if (save !== undefined && !/^[A-Za-z0-9][\w.-]{0,99}$/.test(save))
    throw new UsageError(
      `--save ${save}: expected a name of letters, digits, dots and dashes, such as issue-521`,
      "option-value",
    );
  const { race, ...stored } = readRaceFile(file);
  const typed = withSecretValues(stored, file);
  const secrets = new RaceSecrets(typed);
  secrets.resolveRace(race, (name) => refuseMissing(file, "race", name));
  // A file of an earlier release has the values themselves.
  const invocation = JSON.stringify(stored).includes("{{secret:") ? stored : secrets.stored;
  const consent = await chooseIsolation(invocation);
  ensureWritable(folder);
  const setting = raceSetting(folder);
  const log = inFolder(folderToWrite(setting.out, ["logs"]), "tests.replay.log");
  out(visible(`racing ${race.route} in ${testName(race.test)}, with ${commandLineOf(invocation)}`));
  const { result: whole, wallMs } = await runTests(typed, secrets, { saved: [race], isReplay: true, consent }, log);
  // The other routes were left out on purpose.
  const routes = routesOf(secrets.asReported(race));
  const operations = whole.coverage.operations.filter(({ name }) => routes.includes(name));
  const result = withObservedProblem(invocation, { ...whole, uncalled: undefined, coverage: { ...whole.coverage, operations } });
  const campaign = campaignOf(invocation, result, wallMs);
  // Folders of their own keep the reports of `race` as they are.
  const failing = reportedFindings(invocation, result, campaign).map(({ finding, reported: { links: _, ...one } }) => ({
    finding,
    reported: inFreeFolder({ ...one, folder: `${one.folder}.replay` }, setting),
  }));
  for (const { reported } of failing) writeRun(folder, reported, setting);
  write(consoleText({ result, summary: summaryOf(invocation, result), failing, known: [], log, wallMs }, onConsole(setting)));
  const [found] = failingFindings(invocation, result);
  if (save !== undefined) out(found ? saveRace(save, { ...invocation, race: found.race }) : "nothing was saved");
  return exitStatusOf(result, campaign.failures);
}
