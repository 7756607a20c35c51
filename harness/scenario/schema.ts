/** The scenario language: every key with its type and meaning. Error messages, the JSON Schema and the reference are derived from it. */

import { z } from "zod";
import type { Fault } from "../faults/fault.ts";
import { profileNames } from "../planner/servers/profiles/index.ts";
import { didYouMean } from "../text/suggest.ts";
import { duration, durations, share } from "../text/units-schema.ts";
import { caseName } from "./cases.ts";
import type { Catalogue } from "./catalogue.ts";
import { claim } from "./docs/claims.ts";
import { argumentList, check, clients, count, doc, expect, network, nodes, planned, spare, zones } from "./fields.ts";
import { caseKeys, type Key } from "./keys.ts";
import { old } from "./servers/old.ts";
import { keysSchema } from "./servers/platform.ts";
import { currentFormat, formatSchema } from "./stored/format.ts";
import { strategyNames, usualStrategy } from "./strategies.ts";
import { allow } from "./values/allow.ts";
import { invariants } from "./values/invariants.ts";
import { limits } from "./values/limits.ts";
import { everyMoment, moment } from "./values/moments.ts";
import { alerts, observe } from "./values/observe.ts";
import { whenWords } from "./words.ts";

/** Caches schemas: creating one takes longer than using it, and many files are read with one catalogue. */
function memoizeSchema<Of extends object, Schema>(make: (of: Of) => Schema): (of: Of) => Schema {
  const made = new WeakMap<Of, Schema>();
  return (of) => {
    const schema = made.get(of) ?? make(of);
    made.set(of, schema);
    return schema;
  };
}

/**
 * The whole file. The items under `faults:` are checked separately, each with the schema of its fault.
 *
 * An explicit scenario uses the same language with everything generated: a `format`, a `seed` for the network, `nodes` and `clients` by
 * name, `faults` with one time and one duration each, named by the ids of the plan ("crash-1.3"), `heal` (when all faults end),
 * and the operations under `plan`. It is a single run.
 */
export const scenarioSchema = memoizeSchema((catalogue: Catalogue) =>
  singleSchema(catalogue, z.unknown()).extend({
    // Their contents are merged into the file first and checked there.
    cases: doc(z.unknown(), casesDoc, casesExample).optional(),
    matrix: doc(z.unknown(), matrixDoc, matrixExample).optional(),
  }),
);

const casesDoc =
  "Several scenarios in one file: each case is the file with some keys changed. A fault is changed by its name: faults: { nap: { for: 2s } }.";
const casesExample = { right: { expect: "valid" }, wrong: { mutant: "local-reads", expect: { violation: "linearizable" } } };
const matrixDoc =
  "Several scenarios in one file: one for every combination of these values, and of the cases. The values are a list of words or numbers, or a map that names each value.";
const matrixExample = { nodes: [3, 5], network: ["lan", "wan"] };

/** The schema for editors, which also describes the contents of `cases` and `matrix`. `changes`: the keys of a fault that a case can change. */
export function wholeSchema(catalogue: Catalogue, faultItem: z.ZodType, changes: z.ZodType) {
  const { shape } = singleSchema(catalogue, faultItem);
  const own = Object.fromEntries(caseKeys.map((key) => [key, shape[key].optional()]));
  const changed = z.union([shape.faults, z.record(z.string(), changes)]);
  // A case can change a single setting of the workload.
  const settings = catalogue.workloads.map(({ name, schema }) => [name, someOf(schema).optional()] as const);
  const one = z.strictObject({
    ...own,
    aliases: aliases.optional(),
    workload: z.strictObject(Object.fromEntries(settings)).optional(),
    faults: changed.optional(),
  });
  const axis = z.union([z.array(z.union([z.string(), z.number(), z.boolean()])).min(1), z.record(z.string(), z.unknown())]);
  const axes = Object.fromEntries(caseKeys.map((key) => [key, axis.optional()]));
  const name = z.string().regex(caseName);
  return singleSchema(catalogue, faultItem).extend({
    cases: doc(z.record(name, one), casesDoc, casesExample).optional(),
    matrix: doc(z.strictObject(axes), matrixDoc, matrixExample).optional(),
  });
}

function someOf(schema: z.ZodType): z.ZodType {
  return schema instanceof z.ZodObject ? schema.partial() : schema;
}

const aliases = doc(
  z.array(z.string()).min(1),
  "Names that this scenario had before. Paths, baselines, suites and --last-failed that use one of them still find it.",
  ["old-name"],
);

/** Settings to begin with. Not all workloads count operations, and for the others it names the keys that they need. */
function settingsFor(schema: z.ZodType): string {
  if (schema.safeParse({ operations: 60, within: "10s" }).success) return "{ operations: 60, within: 10s }";
  const needed = schema.safeParse({}).error?.issues.flatMap(({ path }) => path.slice(0, 1).map(String)) ?? [];
  return needed.length === 0 ? "{}" : `{ ${needed.map((key) => `${key}: ...`).join(", ")} }`;
}

/** What marks an explicit scenario, and where it comes from. */
const versionKeys = {
  format: doc(
    formatSchema,
    `Marks an explicit scenario: a single run in which only message delays and losses are random. The number is the version of the file format, now ${currentFormat}. Files of earlier formats are migrated when they are read.`,
  ).optional(),
  edition: doc(
    z.int().min(1),
    "Explicit scenarios: the edition of the simulator that saved it. Every plan runs under the rules of the current edition.",
    15,
  ).optional(),
  violated: doc(
    z.string().min(1),
    "Counterexamples: the check that the run violated when it was saved.",
    "linearizable",
  ).optional(),
};

/** What the seed of a generated run has decided, apart from its faults and operations. */
const seedKeys = {
  seed: doc(z.int(), "Explicit scenarios: the seed for message delays and losses.", 408).optional(),
  "boot-seed": doc(
    z.int(),
    "Explicit scenarios: the seed until the app is ready, if the run shared its boot with others (default: seed).",
    2,
  ).optional(),
  "skip-starts": doc(
    z.literal(true),
    "Explicit scenarios of an HTTP service: a container that keeps failing with one error is not started again until the deadline of its recovery.",
    true,
  ).optional(),
  "start-offsets": doc(
    z.record(z.string(), duration),
    "Explicit scenarios: when each Node.js server starts. The others start at 0 (default: a few milliseconds apart, by the seed).",
    { n0: "2ms", n1: "0ms" },
  ).optional(),
  "health-checks": doc(
    z.enum(["at-start", "throughout"]),
    "Explicit scenarios of Docker containers: whether health checks run only until they first succeed, or during the whole run (default: throughout for one seed in three).",
    "throughout",
  ).optional(),
  ending: doc(
    z.enum(["quiet-first", "requests-first"]),
    "Explicit scenarios: the order of the end. quiet-first: the final state is checked after a time without requests, and the final requests follow. requests-first: they are sent right after the heal (default: requests-first for one seed in four).",
    "requests-first",
  ).optional(),
  "final-edits-after": doc(
    duration,
    "Explicit scenarios of `edits`: this long after the replicas have agreed, each makes one more edit, and they must agree again (default: no such edits).",
    "3m",
  ).optional(),
  watch: doc(
    z.enum(["short", "long", "days"]),
    "Explicit scenarios of Linux servers: with long, restarted servers are watched for at least a minute at the end, and then get requests again (default: long for the seeds 1 to 3, and for one in eight). For `jobs` with `effects`: with long (the default), the run goes on for `settle` after the last job, and with short for 2 s. With days, it then goes on with slowed polls.",
    "long",
  ).optional(),
  "final-round": doc(
    z.int().min(0),
    "Explicit scenarios: the round in which the final requests begin, which decides the values that they write. Shrinking sets it when it moves final requests into the plan (default: 0).",
    18,
  ).optional(),
};

/** The rest of an explicit scenario. */
const planKeys = {
  heal: doc(duration, "Explicit scenarios: when all faults end (default: when the clients finish).", "8s").optional(),
  plan: doc(z.array(planned), "Explicit scenarios: every operation of every client.").optional(),
  inputs: doc(
    z.strictObject({
      processor: doc(z.string(), "The model name of the processor."),
      programs: doc(z.record(z.string(), z.string()), "The path of each executable outside the project, by its name.").optional(),
      files: doc(z.record(z.string(), z.string()), "The hash of each file, by its path on the simulated machine."),
    }),
    "Explicit scenarios: what the executables read when it was saved. If that has changed and the plan passes, its variations are searched.",
  ).optional(),
};

/** The entries of `supports`. */
const claims = z.enum([
  "persistence",
  "reconnection",
  "recreation",
  "host-failure",
  "reboot",
  "failover",
  "maintenance",
  "membership",
  "overlapping-changes",
  "rejoin",
  "disk-errors",
  "clock-jumps",
  "damaged-files",
]);

function singleSchema(catalogue: Catalogue, faultItem: z.ZodType) {
  const workloads = catalogue.workloads.map(({ name, schema, doc }) => [name, schema.describe(doc).optional()] as const);
  const names = catalogue.workloads.map(({ name }) => name).join(", ");
  const workload = z.strictObject(Object.fromEntries(workloads), {
    // Unknown keys are reported elsewhere.
    error: ({ code, input }) => {
      if (code !== "invalid_type") return undefined;
      const named = catalogue.workloads.find(({ name }) => name === input);
      return named === undefined
        ? `expected a workload (one of ${names}) with its settings`
        : `the workload ${named.name} has no settings; write { ${named.name}: ${settingsFor(named.schema)} }`;
    },
  });
  const protocols = catalogue.protocols.map(({ name }) => name);
  return z.strictObject({
    description: doc(z.string(), "What this scenario tests, in one sentence (default: the file's name).").optional(),
    claim: claim.optional(),
    aliases: aliases.optional(),
    protocol: doc(
      z.enum(protocols, {
        error: ({ input }) => describeMissingProtocol(input, protocols),
      }),
      "The protocol under test.",
    ),
    app: doc(
      z.string(),
      "The app under test, instead of a protocol: the path of the file that defines it, relative to this file.",
      "./counter.app.ts",
    ).optional(),
    ...keysSchema.shape,
    program: doc(
      z.string(),
      "A node that speaks Maelstrom's protocol, instead of a protocol: the path of the program, relative to this file. A folder with a Go main package, a WASI module (.wasm) and JavaScript run in the simulation. Any other executable file runs as real processes.",
      "./cmd/node",
    ).optional(),
    "program-hash": doc(
      z.string(),
      "Explicit scenarios: the hash of the WebAssembly module with which it was saved. If the program has changed since, its run gets a note.",
      "sha256:3f9a1c5e77b04d21",
    ).optional(),
    supports: doc(
      z.array(claims),
      "What Maelstrom nodes or an app's servers can handle; `faults: [tolerated]` adds the faults for each. persistence: kills and power cuts, and the deletion of pods. reconnection (only with reliable links): connections that break, also without one end noticing. recreation: new containers for the services that have a volume, and exchanged addresses for containers that stop together. host-failure (only for an HTTP service): the table also has a dependency whose host vanishes or that is killed while clients are idle, and starts that are interrupted. reboot (only for an HTTP service of a compose file): the table also has a reboot of the host, after which only services with a restart policy return. failover: one server stays away for good. maintenance (only with `connect`): the built-in client's checkpoints, switchovers and other routine operations. disk-errors: failed writes, reads and syncs. clock-jumps: jumps of the wall clock. damaged-files (only for apps): flipped bits and lost parts of files, on a minority of the first role. membership: added and removed servers. overlapping-changes (with membership): any number of open changes, also at a leader that is cut off. rejoin (with membership): a removed server is added again, under its old name and with its disk. For a protocol with a `membership` role, [] keeps the members fixed.",
      ["persistence"],
    ).optional(),
    mutant: doc(
      z.string(),
      "A mutant: a deliberately wrong variant of the protocol, by its name or id. none: the correct protocol.",
    ).optional(),
    mutation: doc(
      z.string(),
      "A planted bug, by the id that `seedquake mutate` prints. It turns a mutation that was caught into a test.",
      "no-sync@mine/queue.ts:88",
    ).optional(),
    options: doc(z.record(z.string(), z.union([z.boolean(), z.number(), z.string()])), "Options of the protocol.").optional(),
    args: doc(argumentList, "The command-line arguments of a `program`, the same for all nodes.", ["-data", "state"]).optional(),
    env: doc(
      z.record(z.string(), z.union([z.boolean(), z.number(), z.string()])),
      `Environment variables of an app's servers or of a \`program\`. They override those in the app's file. On real processes, the value \`\${NAME}\` passes on a variable of your own environment.`,
      { FSYNC: "off" },
    ).optional(),
    old: old.optional(),
    nodes: nodes.optional(),
    spare: spare.optional(),
    clients: clients.optional(),
    zones: zones.optional(),
    workload: workload.meta({
      description: "What the clients do: one workload with its settings.",
      minProperties: 1,
      maxProperties: 1,
    }),
    network: network.optional(),
    disk: doc(
      z.enum(["strict", "ext4"]),
      "For an app or a Maelstrom node: what its file system guarantees in a power cut. strict (default): only what was synced, so a new file needs a sync of its directory. ext4 (default if all servers are Linux servers): as that file system with its default options.",
      "ext4",
    ).optional(),
    start: doc(
      z.enum(["first", "warm", "forming"]),
      "For Linux servers. warm: what they wrote before they were ready is on disk, as in a cluster that has been up for a while. first: a power cut can lose it. Default: first for every seventh seed. With either value, no seeds share a boot. forming, only in an explicit scenario: its faults strike while `ready` forms the cluster, and only a server that crashes or cannot start is a violation.",
      "warm",
    ).optional(),
    date: doc(
      z.string({ error: "expected a date such as 2027-03-01" }),
      "For an app or a Maelstrom node: what the simulated clocks show when a run begins, as a day or a time in UTC (default: 2026-01-12T13:46:40Z, or with `connect` a day on which the mounted certificates are valid). The migrations of a simulated database run on the default date, and --live uses the real one.",
      "2027-03-01",
    ).optional(),
    observe: observe.optional(),
    alerts: alerts.optional(),
    faults: doc(
      z.array(faultItem, { error: "expected a list of faults" }),
      "The faults that happen. The item `tolerated` stands for all that the system under test is meant to tolerate.",
    ).optional(),
    "longest-outage": doc(
      duration,
      "In some runs, the default strategy stretches one crash, partition or hold up to this long, to outlast timeouts and retention times (default: no listed fault is stretched). It also sets the limit of the long outages of `tolerated`.",
      "30s",
    ).optional(),
    settle: doc(
      duration,
      "After all faults have ended, every client must get a response within this time (default: 3s; Linux servers get 20s, and two more minutes unless the key is stated). It lasts longer if a message that `slow-lane` has delayed arrives in its second half.",
      "3s",
    ).optional(),
    check: check.optional(),
    invariants: invariants.optional(),
    expect: expect.optional(),
    require: doc(
      z.strictObject({
        answered: doc(share, "The minimum share of operations that must get a response, over all runs.", "80%").optional(),
        exercised: doc(
          share,
          "With the workload api: the minimum share of write operations that must be exercised (default: all that `skip` and `allow` do not name, and at least 50%).",
          "80%",
        ).optional(),
      }),
      "What the runs must show. Otherwise the result is inconclusive.",
      { answered: "80%" },
    ).optional(),
    allow: allow.optional(),
    "known-assertions": doc(
      z.array(z.string()).min(1),
      "The messages of assertions that may fail without ending a run. With a baseline, seedquake adds this key to a failure that follows a known assertion.",
      ["the cache is warm"],
    ).optional(),
    "known-findings": doc(
      z.array(z.strictObject({ check: z.string(), service: z.string().optional(), cause: z.string().optional() })).min(1),
      "The same for any other check, optionally only for one `service` or `cause`.",
      [{ check: "starts", service: "db" }],
    ).optional(),
    reach: doc(
      z.array(z.string()).min(1),
      "Goals of the protocol, facts of the app, messages of its assertions, or Go functions that at least one run must reach. Otherwise the result is inconclusive.",
      ["second leader elected"],
    ).optional(),
    "out-of-reach": doc(
      z.record(z.string(), z.string().min(1, { error: "expected the reason why no run reaches this goal" })),
      "Goals that these runs are not meant to reach, each with the reason. Reports give the reason instead of listing the goal as a blind spot.",
      { "snapshot installed": "snapshots are turned off" },
    ).optional(),
    limits: limits.optional(),
    runs: doc(count, "The number of runs, each with its own seed (default: 100).", 500).optional(),
    strategy: doc(
      z.enum([...strategyNames, ...profileNames], {
        error: ({ input }) =>
          typeof input === "string"
            ? `there is no strategy "${input}"; ${didYouMean(input, [...strategyNames, ...profileNames])}`
            : `expected one of ${strategyNames.join(", ")}`,
      }),
      `How the schedules are searched: ${strategyNames.join(", ")} (default: ${usualStrategy}), or one profile for Linux servers.`,
      "places",
    ).optional(),
    ...versionKeys,
    "found-in": doc(
      z.strictObject({
        file: doc(z.string().min(1), "Its path, relative to the working directory."),
        case: doc(z.string().min(1), "Its case, if it has several.").optional(),
      }),
      "Counterexamples: the scenario that found it. If the plan passes in a later edition, `replay` also tries a few seeds of that scenario.",
      { file: "scenarios/raft.yaml" },
    ).optional(),
    ...seedKeys,
    ...planKeys,
  } satisfies Record<Exclude<Key, "cases" | "matrix">, z.ZodType>);
}

export type ScenarioFile = z.output<ReturnType<typeof singleSchema>>;

const faultName = z
  .string()
  .regex(/^[A-Za-z][\w-]*(?:\.\d+)?$/, { error: "expected a name of letters, digits and dashes that begins with a letter" });

/** The keys that every fault item can have beside the fault's own options. */
export const envelope = {
  name: doc(faultName, "Its name in reports (default: the fault's name with a number).", "lonely-leader").optional(),
  at: doc(
    durations,
    "It happens once, at this time or at a random time in this range (default: a lasting fault begins at the start; a brief one, such as a crash, happens at a random time).",
    "1s..3s",
  ).optional(),
  every: doc(durations, "It happens repeatedly, at this interval, or at random intervals in this range.", "2s..4s").optional(),
  when: doc(moment, "It happens once, at a named moment. `seedquake points` lists them.", {
    fact: "acquired",
    nth: 2,
  }).optional(),
  before: doc(
    everyMoment,
    "It happens just before a named moment. With the value `every effect`, the runs try the target's effects in turn, one per run.",
    { send: "commit", nth: 2 },
    "every effect",
  ).optional(),
  after: doc(
    everyMoment,
    "It happens just after a named moment, or after every effect in turn.",
    { sync: "any" },
    "every effect",
  ).optional(),
  for: doc(
    durations,
    "How long it lasts (default: until all faults end). With `every`, the default is a random time that ends by the next occurrence. Some faults have their own default.",
    "500ms..2s",
  ).optional(),
};

const pairs = whenWords.flatMap((one, i) => whenWords.slice(i + 1).map((other) => ({ required: [one, other] })));

/** The options of a fault itself, without its target and the keys that every item has. */
export function ownOptions(fault: Fault): readonly string[] {
  return Object.keys(faultSchema(fault).shape).filter((key) => key !== fault.word && !Object.hasOwn(envelope, key));
}

/** The schema of an item under `faults:` for one fault. */
export const faultSchema = memoizeSchema(({ word, doc, effect, lasts, schema }: Fault) => {
  if (!(schema instanceof z.ZodObject)) throw new Error(`the schema of the fault "${word}" is not a z.strictObject({ ... })`);
  const { for: lasting, ...moment } = envelope;
  const added: Partial<typeof envelope> = lasts === "for" ? { ...moment, for: lasting } : moment;
  return schema.extend(added).meta({ description: `${doc} Its effect: ${effect}.`, not: { anyOf: pairs } });
});

function describeMissingProtocol(input: unknown, protocols: readonly string[]): string | undefined {
  if (protocols.length === 0)
    return 'expected a catalogue with protocols, found none; add your own, or `protocols` from "seedquake"';
  if (input !== undefined) return undefined;
  return `missing; write "app" with the path of your app's file, or "protocol" with one of ${protocols.join(", ")}`;
}
