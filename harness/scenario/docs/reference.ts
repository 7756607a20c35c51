/** Generates docs/reference/scenarios.md, the reference of the scenario language, from the schema and the catalogue. */

import { z } from "zod";
import { linksDoc } from "../../faults/links.ts";
import { targetDoc } from "../../faults/target.ts";
import { describeNeeds, type ProfileEntry, profiles } from "../../planner/servers/profiles/index.ts";
import { flow } from "../../text/flow.ts";
import type { Catalogue } from "../catalogue.ts";
import { envelope } from "../schema.ts";
import { strategies, usualStrategy } from "../strategies.ts";
import { suiteSchema } from "../suite.ts";
import { momentWords } from "../words.ts";
import { jsonSchema } from "./json-schema.ts";

interface Part {
  readonly description?: string;
  readonly examples?: readonly unknown[];
  readonly default?: unknown;
  readonly properties?: Readonly<Record<string, Part>>;
  readonly required?: readonly string[];
  readonly items?: { readonly anyOf: readonly Part[] };
  readonly anyOf?: readonly Part[];
}

export function reference(catalogue: Catalogue): string {
  const schema = jsonSchema(catalogue) as Part;
  const top = schema.properties!;
  const workloads = Object.entries(top["workload"]!.properties!);
  const items = top["faults"]!.items!.anyOf;
  const shared = Object.entries(items[catalogue.faults.findIndex(({ lasts }) => lasts === "for")]!.properties!).filter(([key]) =>
    Object.hasOwn(envelope, key),
  );
  return `${[
    "# The scenario language",
    "<!-- Generated from the schema: SEEDQUAKE_UPDATE=1 npx vitest run harness/scenario/docs/reference.test.ts -->",
    intro,
    "## Keys",
    table(withLinks(top), schema.required),
    "### `network`",
    network,
    table(partsOf(top["network"]!)),
    "### `clients`",
    table(partsOf(top["clients"]!)),
    "### `limits`",
    limits,
    "## Several scenarios in one file",
    cases,
    "## Faults",
    faults,
    table(Object.fromEntries(shared)),
    "### Moments",
    moments,
    ...sections(
      catalogue.faults.map(({ word }, i) => [word, withOwnOptions(items[i]!)]),
      "Shared options of faults",
    ),
    "## Workloads",
    ...workloadSections(workloads),
    "## Protocols",
    `These are included: ${catalogue.protocols.map(({ name }) => `\`${name}\``).join(", ")}.`,
    protocolsIntro,
    "## Search strategies",
    searching,
    "## Your own files",
    userFiles,
    "## Suites: bugs that must not return",
    suites,
    table(regressions),
  ]
    .map((text) => text.trim())
    .filter((text) => text !== "")
    .join("\n\n")}\n`;
}

const intro = `
A scenario is a YAML file. It names a protocol, a cluster, the work of its clients, the faults that happen, and the checks that judge the runs.

\`\`\`yaml
# yaml-language-server: $schema=../schema.json
description: an old leader that is cut off with one client must not answer stale reads
protocol: raft
nodes: 5
clients: 4
workload:
  key-value: { operations: 60, within: 8s, keys: 3, mix: { read: 5, write: 3, cas: 2 } }
faults:
  - { partition: leader, with: one client, at: 1s..3s, for: 2s..4s }
check: [linearizable, invariants]
runs: 500
\`\`\`

| value | examples | meaning |
|---|---|---|
| duration | \`250us\`, \`500ms\`, \`1.5s\`, \`2m\`, \`9h\`, \`1h30m\` | virtual time |
| range | \`1s..3s\` | each run picks a value from it, uniformly at random |
| share | \`20%\`, \`0.5%\` | |

Several [commands](command-line.md#write-scenarios) help to write one. An editor gets completion and checks from \`node_modules/seedquake/schema.json\`.`;

const cases = `
Each entry of \`cases\` is the file with some keys changed:

\`\`\`yaml
faults:
  - { name: nap, pause: holder, at: 1s..2s, for: 3s }
cases:
  correct: { expect: valid }
  long-nap: { faults: { nap: { for: 9s } }, expect: { violation: mutual-exclusion } }
\`\`\`

- \`options\`, \`nodes\`, \`clients\`, \`network\`, \`require\`, \`limits\` and the settings of the workload change key by key.
- A fault is changed by its name. Everything else is replaced as a whole.
- \`mutant: none\` returns to the correct protocol.
- Each case has its own row in lists and reports, named \`file.case\`.

\`matrix\` makes one scenario for every combination of its values, and of the cases. \`matrix: { nodes: [3, 5], options: { batching: [true, false] } }\`
makes four: \`nodes-3.batching-true\` and so on. Values that are not words or numbers need names: \`network: { good: lan, bad: { loss: 5% } }\`.`;

const suites = `
A file with the key \`suite\` lists bugs that were found once. \`seedquake run\` runs them first. \`seedquake replay FILE --seed 408 --save lost-ack\` and \`seedquake run --save\`
write a failing run to \`scenarios/regressions/\` and add it to \`scenarios/regressions.yaml\`. Its paths are relative to the file, so it runs from any folder:

\`\`\`yaml
suite:
  defaults: { around: 50 runs, stale: fail, expect: valid }
  regressions:
    - { file: regressions/lost-ack.yaml, seed: 408, reach: [old leader answers], was: a lost acknowledgement }
\`\`\`

Each entry is replayed. The runs of \`around\` then vary its times, durations, crash points and seed, and the last of them is the saved run again. Faults keep their targets and amounts.
With \`scenario\`, the saved run is combined with that scenario as it is now; if that is gone, the run has its own copy.
An entry is [stale](errors.md#stale) if these runs no longer reach the bug. \`defaults\` sets \`around\`, \`stale\` and \`expect\` for all entries.`;

const regressions = (
  z.toJSONSchema(suiteSchema.shape.suite.shape.regressions.element, { io: "input", target: "draft-7" }) as Part
).properties!;

const network = `
The servers of a protocol exchange either datagrams, which may be lost, duplicated and reordered, or messages over streams: connections on which they arrive in order.`;

const limits = `
\`limits: { failover.p95: 2s, unavailable: 3s, messages: 40 }\`. A scenario that exceeds a limit fails. All times are virtual, so there is no measurement noise.

| figure | what it measures |
|---|---|
| \`failover\` | from the first effect of a fault to the next response |
| \`unavailable\` | the longest period of a run in which operations were pending and none got a response |
| \`latency\` | from the invocation of an operation to its response |
| \`messages\` | the messages of a run, divided by its answered operations |
| \`blocked\` | how long a statement waited because of a migration. It needs a simulated app with \`old\` |
| \`staleness\` | how old the values are that reads return. It needs the check \`bounded-staleness\` |

With \`.p50\`, \`.p95\` or \`.p99\` the limit applies to that quantile over all runs. Without one, or with \`.max\`, it applies to every single value.`;

const faults = `
Each item has the name of a fault as a key, and the fault's target as that key's value. It can have one key that says when the fault happens (\`at\`, \`every\`, \`when\`, \`before\` or \`after\`), and the fault's options:

\`\`\`yaml
faults:
  - { crash: any, every: 1s..2s, for: 50ms..300ms }
  - { name: old-leader, partition: leader, with: one client, at: 1s..3s, for: 2s }
  - { crash: coordinator, before: { send: commit, nth: 2 } }
\`\`\`

The item \`tolerated\` stands for every fault that a [protocol](protocols.md#tolerated-faults), a [program](maelstrom.md#faults) or an [app](machine.md#tolerated-faults) declares it tolerates: \`faults: [tolerated]\`.

A fault takes one of these targets, unless its section says otherwise:

| target | meaning |
|---|---|
| \`n1\`, \`[n1, n3]\` | these nodes |
| \`2\` | this many servers, chosen at random for each occurrence |
| \`any\`, \`one\` | one server |
| \`minority\`, \`majority\`, \`all\` | that many servers |
| \`one client\` | one client |
| \`worker\` | a node with this role, for protocols with several roles |
| \`a\`, \`zone\` | the nodes of this zone, or of one random zone (see \`zones\`) |
| \`leader\` | a selector of the protocol: the node that leads at that moment |

Spares count as servers in all of these. But in a scenario with [membership changes](protocols.md#membership-changes), \`minority\` and \`majority\` are chosen among the current members, and no random target consists only of spares that nobody has tried to add.

Where a fault takes **links**, write ${linksDoc.replace(/: $/, ".")}

Every item can have these keys:`;

const moments = `
A moment is written as \`{ send: commit, nth: 2, by: coordinator }\`: one of these words with a name, or with \`any\`. \`nth\` counts from 1 and can be a range.
With \`quiet: 200ms\`, a moment counts only if its node has had none of the same name for that long, as with the first heartbeat of a new leader. \`delay: 5ms\` begins the fault that much later.

| word | the moment at which |
|---|---|
${Object.entries(momentWords)
  .map(([word, doc]) => `| \`${word}\` | ${doc} |`)
  .join("\n")}`;

const protocolsIntro = `
[protocols/README.md](../../protocols/README.md) leads to the page of each protocol, which lists its roles, workloads, options, selectors, goals, invariants and mutants. \`seedquake list --all\` prints the mutants.`;

const searching = `
A strategy decides which of the schedules that a scenario allows are tried. Choose one with \`strategy:\` in the file or \`--strategy\` on the command line.
Faults with a fixed time or moment keep it, faults with \`every\` keep their targets and durations but are left out of some runs, and delays stay within the network's range.
In some runs, \`mixture\` puts the drift of clocks at the ends of its range.

The keys \`longest-outage\`, \`impatient\` and a range of \`nodes\` widen the search. With such a range, faults and zones may name only the nodes of the smallest cluster.

\`mixture\` also tries what a protocol declares to be safe: other values of its options, orders of an operator, a minority that stays down, and wall clocks that jump.
The first three can leave requests without a response, as a long outage can. So \`require: { answered }\` is also met if the runs without them have enough responses, provided that there are at least ten.
Nor can the runs with faults after rare events make it fail.

Without \`require: { answered }\`, some runs of Linux servers, and of other apps under \`tolerated\`, leave out kinds of operation. Under \`tolerated\`, some have up to
four times as many.

In a third of its runs, \`mixture\` adds the scenario's repeating faults in the moments after one kind of rare event: an order or a membership change, a restart or an upgrade,
or a message, fact or write that a node has not had for a while, such as the first message of a new leader. A hold may then apply to one type of message.
Simulated programs get these faults too, but apps, which use TCP, do not.

With \`faults: [tolerated]\`, some runs [lose a membership change](protocols.md#lost-changes) instead of having independent faults, and some have [more clients](protocols.md#more-clients).

Counterexamples contain the whole plan, so they replay without the strategy. With \`observe\`, or \`limits\` other than those of the standard disruptions and of staleness, the default is \`random\`, so that the figures describe the scenario itself.

| strategy | what it does |
|---|---|
${Object.entries(strategies)
  .map(([name, description]) => `| \`${name}\`${name === usualStrategy ? " (default)" : ""} | ${description} |`)
  .join("\n")}

\`seedquake mutants --compare\` measures them.

### Profiles

For Linux servers, \`mixture\` divides the CPU time among the profiles whose preconditions hold, in proportion to their weights. It estimates that time from the work counted in a run without faults, so a seed has the same profile on every machine. The [standard disruptions](disruptions.md) come first. The reports count the runs of each profile, and \`--strategy\` can name one.
Profiles choose the targets, times and durations of the faults of \`tolerated\` themselves, and no outage of theirs is longer than \`longest-outage\`. A run has at most 3,000 operations, unless the workload has more.

| profile | weight | needs | its runs have |
|---|---|---|---|
${Object.entries(profiles)
  .map(([name, profile]) => `| \`${name}\` | ${weightsOf(profile)} | ${describeNeeds(name)} | ${profile.description} |`)
  .join("\n")}

### The reactive search

A cluster repairs most of what one fault has done, so \`reactive\` begins each fault at the moment at which the last one has ended. It knows no protocol, and sees only who sends how much to whom, and which requests succeed.

- **Times come from the system.** The dry run ends by cutting off the leader and the busiest other servers in turn, for up to 90 s or \`longest-outage\`, and measures how long the others need to serve again. By default it spares a single primary that reports its role, since [the first standard disruption](disruptions.md#a-primary-that-is-cut-off-or-paused) times that failover.
- **A run lasts** for about 4 to 16 failovers, fewer for costly servers, and ignores the workload's \`within\`.
- **Requests are aimed.** The leader is the server that [reports that role](recovery.md#roles-of-servers), or else the one that sends most during a write. A server that is cut off gets writes at once, and a read just after the others have acknowledged one. An aimed operation gets that server as \`server\`; an app that chooses its servers itself keeps doing so.
- **An outage** is a partition, a hold, a pause or a crash of a minority. It ends when the others serve again, or at one of the first messages of their reaction.
- **Other faults** come during a recovery: restarts, late messages, stalled syncs, maintenance, membership changes and new containers.
- **A failure is saved as an ordinary plan**, which repeats the run exactly and is shrunk like any other. Its story says after which message or response a fault came.

With \`supports: [failover]\`, two runs in three end with [one server gone for good](disruptions.md#a-server-that-stays-down).

\`--strategy reactive\` also searches protocols and other simulated systems under \`tolerated\`.`;

function weightsOf({ weight, weightWithTransactions, weightWithoutCopies }: ProfileEntry): string {
  if (weight === 0) return "only certain seeds";
  const withTransactions = weightWithTransactions === undefined ? "" : `; with transactions ${weightWithTransactions}`;
  const withoutCopies = weightWithoutCopies === undefined ? "" : `; ${weightWithoutCopies} if a write reaches only one server`;
  return `${weight}${withTransactions}${withoutCopies}`;
}

const userFiles = `
A path such as \`./mine.ts\`, relative to the scenario, can replace the name of a protocol, a workload, a fault, a target (selector) or a check (invariant):

\`\`\`yaml
protocol: ./mine.ts
workload:
  ./mine.ts: { operations: 40, within: 5s }
\`\`\`

The file exports a \`protocol\`, \`workload\`, \`fault\`, \`selector\` or \`invariant\`, with the types from the package \`seedquake\`. A workload applies to the protocols that list its \`name\` under \`workloads\`.
Reports contain the sha256 of the bundled code.`;

/** A row that this many tables would have is printed only once. */
const minSharing = 5;

/**
 * One section for each fault or workload. The rows that many of them share come first, under `title`.
 * Any other repeated row is printed in the first section that has it, and later ones link to that.
 */
function sections(parts: readonly (readonly [string, Part])[], title: string): string[] {
  const tables = parts.map(([, { properties = {}, required }]) => rowsOf(properties, required));
  const all = tables.flat();
  const shared = [...new Set(all)].filter((row) => all.filter((other) => other === row).length >= minSharing);
  const link = `[shared keys](#${title.toLowerCase().replaceAll(" ", "-")})`;
  const own = parts.flatMap(([name, { description }], i) => {
    const rows: string[] = [];
    const keysByPlace = new Map<string, string[]>();
    for (const row of tables[i]!) {
      const [first] = parts[tables.findIndex((other) => other.includes(row))]!;
      if (first === name && !shared.includes(row)) {
        rows.push(row);
        continue;
      }
      const place = shared.includes(row) ? `With ${link}` : `As for [\`${first}\`](#${first})`;
      keysByPlace.set(place, [...(keysByPlace.get(place) ?? []), row.split(" ")[1]!]);
    }
    const references = [...keysByPlace].map(([place, keys]) => `${place}: ${keys.join(", ")}.`);
    return [`### \`${name}\``, `${description}`, formatRows(rows), references.join(" ")];
  });
  return shared.length === 0
    ? own
    : [`### ${title}`, "Each section below lists those that it takes.", formatRows(shared), ...own];
}

/** Nearly all workloads have the same `operations` and `within`, so the page gives those once and names the exceptions. */
function workloadSections(workloads: readonly (readonly [string, Part])[]): string[] {
  const { operations, within } = workloads.find(([name]) => name === "register")![1].properties!;
  const usual = { operations: operations!, within: within! };
  const usualRows = rowsOf(usual, Object.keys(usual));
  const isUsual = ({ properties = {}, required }: Part): boolean =>
    usualRows.every((row) => rowsOf(properties, required).includes(row));
  const exceptions = workloads.filter(([, part]) => !isUsual(part)).map(([name]) => `\`${name}\``);
  const own = workloads.map(([name, part]) => {
    const properties = Object.entries(part.properties ?? {}).filter(([key]) => !isUsual(part) || !Object.hasOwn(usual, key));
    return [name, { ...part, properties: Object.fromEntries(properties) }] as const;
  });
  return [
    `Every workload takes these settings, except ${exceptions.join(", ")}, whose sections list all of theirs.`,
    formatRows(usualRows),
    ...sections(own, "Shared settings of workloads"),
  ];
}

/** An editor shows the whole description of these keys. The manual has it elsewhere. */
const describedElsewhere: Readonly<Record<string, string>> = {
  supports: "See the words for [apps](machine.md#tolerated-faults) and [Maelstrom nodes](maelstrom.md#faults).",
  disk: "It is [`strict` or `ext4`](disk.md).",
  start: "It selects [a `warm` or a `first` start](disk.md#files-from-the-first-start); with either, no seeds share a boot.",
  limits: "See [below](#limits), and [those of the standard disruptions](disruptions.md#limits).",
  cases: "See [below](#several-scenarios-in-one-file).",
  matrix: "See [below](#several-scenarios-in-one-file).",
};

function withLinks(parts: Readonly<Record<string, Part>>): Record<string, Part> {
  const linked = { ...parts };
  for (const [key, link] of Object.entries(describedElsewhere)) {
    const [firstSentence] = parts[key]!.description!.split(". ");
    linked[key] = { ...parts[key], description: `${firstSentence}. ${link}` };
  }
  return linked;
}

function withOwnOptions({ description = "", properties }: Part): Part {
  // Links to the table of targets above. Repeating the list in each fault's table would hide what is special to that fault.
  const options = Object.entries(properties!)
    .filter(([key]) => !Object.hasOwn(envelope, key))
    .map(([key, part]) => [key, { ...part, description: linkTargets(part.description) }] as const)
    .filter(([, part]) => !isPlainTarget(part));
  return { description, properties: Object.fromEntries(options) };
}

/** Returns whether an option's row would only repeat the table of targets. */
function isPlainTarget({ description = "", examples = [] }: Part): boolean {
  const usual = ["any", "all", "leader", "minority", "n1"];
  return description.endsWith(": a [target](#faults)") && examples.every((one) => usual.includes(String(one)));
}

function linkTargets(description = ""): string {
  const link = "a [target](#faults)";
  return description
    .replace(linksDoc + targetDoc, "[links or a target](#faults)")
    .replace(`a target: ${targetDoc}`, link)
    .replace(targetDoc, link);
}

/** The keys of a value that may also be written as a map. */
function partsOf(part: Part): Readonly<Record<string, Part>> {
  return part.properties ?? (part.anyOf ?? []).find(({ properties }) => properties !== undefined)?.properties ?? {};
}

function table(parts: Readonly<Record<string, Part>>, required: readonly string[] = []): string {
  return formatRows(rowsOf(parts, required));
}

function rowsOf(parts: Readonly<Record<string, Part>>, required: readonly string[] = []): readonly string[] {
  return Object.entries(parts).map(([key, { description = "", examples = [], default: usual }]) => {
    const stop = description.endsWith(".") ? "" : ".";
    const must = required.includes(key) && usual === undefined ? `${stop} Required.` : "";
    const example = examples.map((one) => `\`${flow(one)}\``).join(", ");
    // The last column has the default.
    const meaning = usual === undefined ? description : description.replace(` (default ${flow(usual)})`, "");
    return `| \`${key}\` | ${cell(meaning)}${must} | ${usual === undefined ? cell(example) : `default: \`${flow(usual)}\``} |`;
  });
}

function formatRows(rows: readonly string[]): string {
  return rows.length === 0 ? "" : ["| key | meaning | example |", "|---|---|---|", ...rows].join("\n");
}

function cell(text: string): string {
  return text.replaceAll("|", "\\|").replaceAll("\n", " ");
}
