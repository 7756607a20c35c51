/**
 * npm run reproduce -- NAME: installs the software of a bug in bugs.ts, runs a scenario that is aimed at the bug, and prints the story.
 * It exits with 0 if the bug has shown, with 1 if not, and with 2 if nothing could be run. The project stays in reports/reproduce/.
 */

import { type Bug, bugs } from "./bugs.ts";
import { prepareProject, search } from "./search.ts";

function refuse(message: string): never {
  console.error(message);
  process.exit(2);
}

function prepareOrRefuse(bug: Bug): string {
  try {
    return prepareProject(bug);
  } catch (error) {
    refuse(`${bug.project} could not be installed; docs/bugs-found.md says what that needs\n${(error as Error).message}`);
  }
}

const name = process.argv.slice(2).join(" ");
if (!Object.hasOwn(bugs, name)) refuse(`expected one of the bugs ${Object.keys(bugs).join(", ")}, found "${name}"`);
const bug = bugs[name]!;

console.log(`installing ${bug.project}`);
const folder = prepareOrRefuse(bug);
console.log(`running ${bug.scenario} in ${folder}`);
const { isReproduced, output } = await search(folder, bug).catch((error: Error) => refuse(error.message));
console.log(output);
console.log(isReproduced ? "reproduced" : `not reproduced: expected a violation whose story matches ${bug.story}`);
process.exitCode = isReproduced ? 0 : 1;
