/** node trials.js CHECKOUT PROTOCOL...: makes the trials with one build, and prints each as a line of JSON. */

import { protocols } from "../../../../protocols/index.ts";
import type { Campaign } from "../../../campaign/campaign.ts";
import { type Bug, bugsOf, overlap } from "./bugs.ts";
import { Build, type Judged } from "./build.ts";
import { type HarmlessEdit, harmlessEdits } from "./edits.ts";

export interface Trial extends Judged {
  /** "sameCheck" is a pair whose second bug alone violates only checks that the known one violates too. */
  readonly kind: "recording" | "pair" | "sameCheck" | "harmless" | "unchanged" | "otherSeeds";
  readonly what: string;
}

/** The trials end with the protocol that brings them to this many pairs. */
const minPairs = 40;
/** Each of the first two bugs of a protocol is recorded, and then paired with the other three. */
const perProtocol = { bugs: 4, known: 2 };

type FoundBug = Bug & { readonly checks: readonly string[] };

const passes = ({ verdict }: Campaign): boolean => verdict === "as expected";

/** The first mutants that the seeds find alone, and that can all be active together. */
async function chooseBugs(build: Build, protocol: string, candidates: readonly Bug[]): Promise<FoundBug[]> {
  const bugs: FoundBug[] = [];
  for (const bug of candidates) {
    if (bugs.length === perProtocol.bugs || bugs.some((other) => overlap(bug, other))) continue;
    const { failures, digest } = await build.search({ protocol, bugs: [bug] });
    if (failures.length === 0 || digest !== (await build.search({ protocol, bugs: [], mutant: bug.name })).digest) continue;
    bugs.push({ ...bug, checks: failures.map(({ violation }) => violation.check) });
  }
  return bugs;
}

async function* trialsOf(build: Build, protocol: string, candidates: readonly Bug[]): AsyncGenerator<Trial> {
  const bugs = await chooseBugs(build, protocol, candidates);
  if (bugs.length < 2) return void console.error(`${protocol} has no two bugs that can be active together`);
  if (!passes(await build.search({ protocol, bugs: [] }))) return void console.error(`${protocol} does not pass without a bug`);
  // An edit is harmless only if the correct protocol passes with it.
  const edits: HarmlessEdit[] = [];
  for (const edit of Object.keys(harmlessEdits) as HarmlessEdit[])
    if (passes(await build.search({ protocol, bugs: [], edit }))) edits.push(edit);
  for (const known of bugs.slice(0, perProtocol.known)) {
    const commit = { protocol, bugs: [known] };
    const what = `${protocol}/${known.name}`;
    yield { kind: "recording", what, ...(await build.gate(commit, { updateBaseline: true })) };
    yield { kind: "unchanged", what, ...(await build.gate(commit)) };
    yield { kind: "otherSeeds", what: `${what} at other seeds`, ...(await build.gate(commit, { baseSeed: 1_001 })) };
    for (const edit of edits)
      yield { kind: "harmless", what: `${what} with ${edit}`, ...(await build.gate({ ...commit, edit })) };
    for (const second of bugs.filter((bug) => bug !== known)) {
      const kind = second.checks.every((check) => known.checks.includes(check)) ? "sameCheck" : "pair";
      yield { kind, what: `${what} and ${second.name}`, ...(await build.gate({ protocol, bugs: [known, second] })) };
    }
  }
}

const [checkout, ...names] = process.argv.slice(2);
const candidates = new Map(
  names.map((name) => {
    const protocol = protocols.find((one) => one.name === name);
    if (protocol === undefined) throw new Error(`expected the name of a protocol or of a set, found "${name}"`);
    return [name, bugsOf(protocol)];
  }),
);
const build = await Build.load(checkout!, [...candidates.values()].flat());
let pairs = 0;
for (const [protocol, bugs] of candidates) {
  if (pairs >= minPairs) break;
  for await (const trial of trialsOf(build, protocol, bugs)) {
    if (trial.kind === "pair" || trial.kind === "sameCheck") pairs++;
    console.log(JSON.stringify(trial));
  }
}
build.remove();
