/** The schema of summary.json: checks the file when it is read, and is published as a JSON Schema. */

import { z } from "zod";
import { disruptionNames, serviceDisruptionNames } from "../../check/servers/disruptions.ts";
import { CodedError } from "../../codes.ts";
import type { FailureAnalysis } from "../../run/failure/analysis.ts";
import { schemaVersion } from "./summary.ts";

const count = z.int().nonnegative();
const sourceLine = z.looseObject({ file: z.string(), line: count, text: z.string() });
const us = count.describe("Virtual microseconds");
const record = <T extends z.ZodType>(value: T) => z.record(z.string(), value);

const quantiles = z.looseObject({
  count,
  p50: us.optional(),
  p95: us.optional(),
  p99: us.optional(),
  max: us.optional(),
});

const sizes = z.looseObject({
  nodes: count,
  clients: count,
  operations: count,
  finalRequests: count.describe("Those that were sent before the violation, unless it is one of liveness").optional(),
  faults: count,
  events: count,
});

const scenario = z.looseObject({
  file: z.string().describe("As it was given, with forward slashes"),
  line: z.int().positive().describe("Of the case, or of the protocol"),
  name: z.string(),
  case: z.string().optional().describe("Which of the file's cases; absent in a file without any"),
  description: z.string(),
  protocol: z.string(),
  mutant: z.string().optional(),
  options: record(z.unknown()),
  servers: z.array(z.looseObject({ id: z.string(), role: z.string() })),
  clients: z.array(z.string()),
  workload: z.string(),
  settleUs: us,
  check: z.array(z.string()),
  expect: z.union([
    z.looseObject({ kind: z.literal("valid") }),
    z.looseObject({ kind: z.literal("violation"), check: z.string(), within: count }),
  ]),
  require: z.looseObject({ answeredPpm: count }),
  reach: z.array(z.string()),
  limits: z.array(z.looseObject({ figure: z.string(), quantile: z.string(), most: z.number() })),
  runs: count,
  strategy: z.string().optional().describe("How schedules are searched; of an explicit scenario none"),
  explicit: z.boolean().describe("True: it carries its one plan, and nothing is generated"),
});

const failure = z.looseObject({
  seed: count.describe("The seed at which it was found"),
  violation: z.looseObject({
    family: z.enum(["linearizable", "invariant", "liveness", "contract", "checker"]),
    check: z.string(),
    sentence: z.string(),
    code: z
      .string()
      .optional()
      .describe("What went wrong within the check, however the sentence is worded; absent: the check gives none"),
    data: record(z.unknown()).optional().describe("The values that the sentence names"),
    site: z.string().optional().describe("For an error in a handler: its file and line"),
    origin: z.string().optional().describe("For an observed failure other than a crash: its code and place"),
    evidence: z
      .looseObject({ operations: z.array(z.string()), values: z.array(z.unknown()), fromUs: us, toUs: us })
      .optional()
      .describe(
        "The ids of the operations that show it, the values in question, and the span from the acknowledgement to the violation",
      ),
    atUs: us,
  }),
  headline: z
    .string()
    .optional()
    .describe("What went wrong, in a sentence about this run's clients and nodes; absent in older files"),
  digest: z.string().describe("Of the run after shrinking"),
  foundDigest: z.string().describe("Of the run as it was found"),
  virtualUs: us,
  before: sizes.describe("Before shrinking"),
  after: sizes.describe("After shrinking"),
  shrinkRuns: count.describe("Runs that shrinking took; 0: it was not tried"),
  minimal: z.boolean().describe("True: nothing that remains can be removed"),
  unconfirmed: z
    .literal(true)
    .describe("A search found it and was interrupted before it could be replayed; its digests are all zeros")
    .optional(),
  signature: z.string().optional().describe("Equal for failures that are the same bug, judging by their traces"),
  baseline: z.enum(["new", "inconclusive", "known"]).optional().describe("With a baseline: whether it accepts this failure"),
  record: record(z.unknown()).optional().describe("The shrunk run with the name of its scenario, which --last-failed repeats"),
  necessity: z
    .array(
      z.looseObject({
        part: z.string(),
        kind: z.string().optional().describe("fault, duration (of a fault) or operation; absent for other parts"),
        id: z.string().optional().describe("The id of that fault or operation"),
        what: z.string(),
        needed: z.boolean(),
        without: z.string(),
      }),
    )
    .optional()
    .describe("The result of removing each remaining part; absent if the run was not shrunk"),
  noReturn: z
    .looseObject({
      prefixes: z.array(z.looseObject({ handlers: count, atUs: us, failed: count, of: count })),
      jump: z
        .looseObject({
          n: count.describe("The record of the trace"),
          atUs: us,
          before: z.looseObject({ failed: count, of: count }),
          after: z.looseObject({ failed: count, of: count }),
        })
        .optional(),
      runs: count,
    })
    .optional()
    .describe(
      "How many runs fail that continue from a moment of this one with other random choices, and the event that changed most",
    ),
  untraced: z.literal(true).optional().describe("The run was not repeated for its trace, so only a replay shows its story"),
  otherSeeds: z.array(count),
  moreSeeds: count.optional().describe("How many further ones are not named"),
  folder: z.string(),
  replay: z.string().describe("The command that replays the run after shrinking"),
  asFound: z.string().describe("The command that replays the run as it was found"),
  foundAfter: count.describe("How many runs it took"),
});

/** The parts of a failure.json that took further runs to find; undefined if it has another form. */
export function readAnalysis(json: unknown): FailureAnalysis | undefined {
  const { data } = failure.pick({ necessity: true, noReturn: true }).safeParse(json);
  return (
    data &&
    ({
      ...(data.necessity && { necessity: data.necessity }),
      ...(data.noReturn && { noReturn: data.noReturn }),
    } as FailureAnalysis)
  );
}

const rowNames = [...disruptionNames, ...serviceDisruptionNames.map((name) => `<service>:${name}`)];

const requestCounts = z.looseObject({
  sent: count,
  failed: count,
  cut: count.optional().describe("Those of the failed ones that succeeded when sent again, which only no-failures-in counts"),
  resent: count.optional().describe("Further ones that were cut on a kept connection, and succeeded on a new one"),
  failedAfterFault: count.optional().describe("Those that overlapped no fault, if `failed-requests` judges only these"),
  errors: z
    .array(z.looseObject({ reason: z.string(), count }))
    .optional()
    .describe("The most frequent errors"),
});

const sampledDisruption = z.looseObject({
  name: z.string().describe(`${rowNames.join(", ")}; later versions may have further ones`),
  service: z.string().optional().describe("In the table of an HTTP service: the service or workload that it disrupts"),
  label: z.string(),
  seed: count.optional().describe("The run that has it; absent if that run was not made"),
  servers: z.array(z.string()).describe("The servers that it struck"),
  isInferred: z
    .literal(true)
    .optional()
    .describe("They were chosen by their traffic, because they cannot be asked for their roles"),
  resumption: z.looseObject({
    kind: z.string().describe("uninterrupted, resumed, returned (resumed only after the outage had ended), never or untested"),
    afterUs: us.optional().describe("For resumed and returned: the longest time without successful writes or requests"),
    outageUs: us.optional().describe("For returned: how long the outage lasted"),
    waitedUs: us.optional().describe("For never: how long seedquake waited"),
    reason: z.string().optional().describe("For untested: why"),
  }),
  writes: z
    .looseObject({
      acknowledged: count,
      lost: count,
      repeated: count.optional().describe("In a round trip: those that came back more often than without faults"),
      lostUs: us.optional().describe("The time during which the lost writes were made"),
      losesAll: z.literal(true).optional().describe("The loss reaches back to the last restart"),
      missed: count.optional().describe("In a run with a violation: further ones that only some reads lack"),
    })
    .optional()
    .describe("Absent if losses cannot be counted"),
  requests: requestCounts.optional().describe("For a tested row with `service`"),
  unreached: z
    .looseObject({ requests: count, forUs: us, hasOtherTraffic: z.boolean() })
    .optional()
    .describe("Without faults, so many requests in this time caused no visible traffic to the service"),
  caveat: z.string().optional().describe("What has not recovered, although the requests succeed"),
  endsSessions: z.literal(true).optional().describe("The disruption has logged a client out"),
  omission: z.string().optional().describe("For untested: skipped (after an earlier disruption of its run) or inapplicable"),
  unnamed: z.array(z.string()).optional().describe("For untested: the servers that `connect` must also name"),
  afterFaultUs: us
    .optional()
    .describe("The longest interruption from the fault's end, if `writes-resume` or `requests-resume` judges that"),
  hasShortRest: z.literal(true).optional().describe("The workload ran out of writes, so a late outage would not show"),
  sparesVolume: z.literal(true).optional().describe("For power-cut: a shared volume has kept its unsynced writes"),
  copy: z
    .looseObject({ isSeen: z.boolean(), reason: z.string().optional() })
    .optional()
    .describe("For falls-behind: whether the replica needed a snapshot or a full copy, and if not, why"),
});

const disruption = sampledDisruption.extend({
  samples: z
    .looseObject({
      count,
      extremes: z
        .array(sampledDisruption.pick({ seed: true, resumption: true, afterFaultUs: true, writes: true, requests: true }))
        .describe("The samples at the ends of each figure's range"),
    })
    .optional()
    .describe("Present if several runs have measured the row. Its other fields are those of the worst"),
});

const serverStatus = z.looseObject({
  role: z.string().describe("primary, replica, detached, peer, proxy or none; later versions may have further ones"),
  follows: z.string().optional(),
  product: z.string().optional(),
  version: z.string().optional(),
  guarantee: z.string().optional().describe("What a write to this server has obtained when it is acknowledged"),
  advice: record(z.string()).optional().describe("By the cause of a lost write: the setting that would help"),
});

const campaign = z.looseObject({
  scenario,
  baseSeed: count,
  verdict: z
    .string()
    .describe("as expected, violation, not found, inconclusive, unknown or interrupted; later versions may have further ones"),
  known: z.literal(true).optional().describe("All failures are listed in the baseline, so they do not fail the run"),
  newFigures: z
    .array(z.looseObject({ check: z.string(), sentence: z.string() }))
    .optional()
    .describe("The limits and rows of disruptions that the baseline does not accept"),
  objections: z
    .array(
      z.looseObject({ rule: z.string(), status: z.string(), check: z.string(), seed: count.optional(), sentence: z.string() }),
    )
    .optional()
    .describe("What the baseline calls new or inconclusive, each with the name of the rule that has decided"),
  partlyGuarded: z.array(z.string()).optional().describe("The checks with known failures, behind which a second bug can hide"),
  reason: z.string().describe("Why, in a sentence"),
  runs: count,
  valid: count,
  invalid: count,
  unknown: count,
  events: count,
  virtualUs: us,
  operations: z.looseObject({ asked: count, ok: count, fail: count, info: count }),
  effects: record(z.looseObject({ planned: count, effective: count, effects: count })).describe("By fault item"),
  goals: record(count).describe("In how many runs each was reached"),
  figures: record(z.number()).describe(
    "The value of each figure that has a limit: virtual microseconds, or a count. `writes-resume` or `requests-resume` is 2^53 - 1 if they never did",
  ),
  metrics: z.looseObject({
    messages: z.looseObject({ sent: count, delivered: count, lost: count, cut: count }),
    latency: quantiles,
    failover: quantiles,
    unavailable: quantiles,
    traffic: z
      .looseObject({ serverMessages: count, operations: count, stableLatency: quantiles })
      .describe("For Maelstrom nodes: messages among nodes and services, operations, and Maelstrom's stable latencies")
      .optional(),
    delaySites: z
      .looseObject({
        ran: count,
        delayed: count,
        listed: z.array(z.string()).describe("The entries of the faults' `lines` at which a goroutine was delayed").optional(),
      })
      .describe(
        "For Linux servers and Go programs: how many delay points ran, and at how many of them something was ever delayed",
      )
      .optional(),
    stepFaults: z
      .array(z.looseObject({ step: z.string(), runs: record(count) }))
      .describe("For the workload `jobs` under `tolerated`: by kind of fault, the runs in which one has struck each step")
      .optional(),
    facts: record(count).describe("For Linux servers: how often each declared fact occurred").optional(),
    extent: z
      .looseObject({ longestOutageUs: us, sizes: record(z.array(count)) })
      .describe("For a protocol under `tolerated`: the longest outage, and by role the numbers of members with which runs began")
      .optional(),
    longestWatchUs: us.describe("For Linux servers: the longest time for which a run watched them after a restart").optional(),
    search: z
      .looseObject({
        profiles: record(count).describe("The number of runs of each profile"),
        longestOutageUs: us.describe("The longest time for which a fault kept a server down or cut off"),
        failovers: count.describe("As the servers reported them if there are `statuses`, and otherwise inferred").optional(),
        firstStarts: count.describe("The number of runs that were a first start").optional(),
        losses: count.describe("The number of runs in which a server stayed down").optional(),
        lostLeaders: count.describe("The number of those in which that server had led").optional(),
        sparedServices: z.array(z.string()).optional().describe("The services that have no rows, because faults spare them"),
        makeUpRuns: count.optional().describe("The runs that were added for skipped disruptions"),
        indispensable: record(z.string()).describe("The servers that may not stay down, each with the reason").optional(),
        disruptions: z.array(disruption).describe("The standard disruptions, in the order of their table").optional(),
        statuses: z
          .looseObject({ seed: count, byServer: record(serverStatus) })
          .describe("What the servers said about themselves before the faults of that seed")
          .optional(),
        sharedBoots: record(count).describe("The number of runs of each shared boot, by its seed").optional(),
        steps: z
          .object({ ran: z.array(z.string()), crashed: z.array(z.string()) })
          .describe("The steps on disk that ran, and those with a crash"),
      })
      .describe("For Linux servers and replicated apps: how far the search went")
      .optional(),
    assertions: record(count).describe("In how many runs each of the programs' own assertions held").optional(),
    usesUdp: z.literal(true).describe("For Linux servers: set if one machine sent a datagram to another").optional(),
    lacksCatalog: z.literal(true).describe("Set if there may be further assertions, which never ran").optional(),
    commands: record(count).describe("How often each test command completed").optional(),
    failedMaintenance: record(count).describe("For Linux servers: how often each maintenance operation failed").optional(),
    unavailableMaintenance: record(z.string())
      .describe("Why the user could not perform a built-in maintenance operation")
      .optional(),
    membership: z
      .looseObject({
        accepted: count,
        overlapped: count,
        rejoined: count.optional(),
        refused: count,
        open: count,
        stuck: count,
        stuckSeed: z.int().optional(),
      })
      .describe(
        "Membership changes by their outcome. `overlapped` counts the accepted ones that overlapped a fault, `rejoined` those that added a removed server again, and `stuck` the open ones that no lost server explains. `stuckSeed` is the first run with one",
      )
      .optional(),
  }),
  distinct: z.looseObject({ count, exact: z.boolean() }).describe("Runs that differ from all others").optional(),
  thoroughness: z
    .looseObject({ oneIn: count, certaintyPercent: count })
    .describe(
      "A bug that fails at least once in this number of runs would have been found with this certainty; absent if no such bound can be given",
    )
    .optional(),
  forecast: z
    .looseObject({ seeds: count, findPercent: count, behaviours: count })
    .describe(
      "If a bug is still hidden, this many further seeds find it with this chance; estimated from the number of different behaviours so far",
    )
    .optional(),
  discoveries: z
    .looseObject({ lastSeed: count, isStillFinding: z.boolean(), lastNew: z.record(z.string(), count) })
    .describe("With `--time`: the seeds of the last new `diskStep`, `delayPoint`, `assertion` and `failure`")
    .optional(),
  unconfirmedStalls: z
    .array(z.looseObject({ likeSeed: count, runs: count, seeds: z.array(count), isRefuted: z.literal(true).optional() }))
    .describe("Runs among `unknown` that probably have the failure of `likeSeed`; `isRefuted` if a similar run has not had it")
    .optional(),
  exceeded: z
    .looseObject({ runs: count, seed: count, sentence: z.string() })
    .describe("More durable state was destroyed than the protocol tolerates: the number of such runs, and details of the first")
    .optional(),
  notes: z
    .array(z.string())
    .describe(
      "What was left untested or uncompared, such as operations of an API that never succeeded. Warnings begin with `warning: `, unplanned exits with `unplanned exit: `, and gaps with `not tested: `",
    )
    .optional(),
  remarks: z
    .array(
      z.looseObject({
        kind: z.string().describe("`warning`, or `exit` for an unplanned exit of a process"),
        code: z.string().optional().describe("The code of the observation, as `allow` names it"),
        class: z
          .string()
          .optional()
          .describe("What it means for the result: allowed, lacking, excused, failure, untested, gap, advice or hint"),
        place: z.string().optional().describe("Where it happened, as `allow` names it"),
        text: z.string(),
        times: count,
        runs: count.describe("0 if it occurred only in a dry run or a search"),
        seed: count.optional().describe("The lowest seed of these runs"),
        example: z.string().optional().describe("An occurrence at that seed"),
        isFirst: z.literal(true).optional().describe("The console shows it above the table, as it does a hidden crash"),
        isListed: z.literal(true).optional().describe("Every result lists it, after `not found`"),
        item: z.string().optional().describe("A part of the text. Notes have one line for all remarks that differ only in it"),
      }),
    )
    .describe("The observations of the runs, at most 200 of each code")
    .optional(),
  coverage: z
    .looseObject({
      operations: z
        .array(
          z.looseObject({
            name: z.string(),
            status: z.enum(["exercised", "not-reached", "skipped"]),
            reason: z.string().describe("Why it was not reached").optional(),
            isAuthentication: z.literal(true).describe("Sign-up and log-in do not count towards the required share").optional(),
          }),
        )
        .describe("The write operations"),
      pairs: z
        .array(
          z.looseObject({
            first: z.string(),
            second: z.string(),
            status: z.enum(["held", "failed", "not-tried", "unknown"]).describe("unknown: tried, but not judged"),
            interleavings: count,
            reason: z.string().describe("Why it was not tried or not judged").optional(),
          }),
        )
        .describe("The pairs of operations whose requests conflict"),
      code: z
        .looseObject({
          writes: z
            .array(
              sourceLine.extend({ status: z.enum(["tested", "not-run", "no-overlap", "no-change", "start-up", "not-loaded"]) }),
            )
            .describe("The calls that write. tested: it ran, changed something, and overlapped a conflicting request or job"),
          notRun: z.array(sourceLine).describe("The functions and branches that did not run, and have no visible write"),
        })
        .describe("In the simulation: the coverage of the project's own code")
        .optional(),
      faultPoints: count.describe("At how many steps a process was killed or a connection was broken"),
      findings: count,
      cutShort: z.literal(true).describe("--time ended the search").optional(),
    })
    .describe("With the workload `api`: what its search tested")
    .optional(),
  alerts: z
    .looseObject({
      runs: count,
      alerts: z.record(
        z.string(),
        z.looseObject({
          kind: z.string().describe('"rule", or the kind of a detector'),
          isJudged: z.boolean().describe("Whether the scenario demands something of it"),
          when: z.string().describe("Its condition, if it has one").optional(),
          due: count.describe("How often it had to fire; without a demand, how often clients were affected"),
          missed: count,
          late: count,
          delayMs: count.describe("The sum of the delays of the times that it was due and fired"),
          longestDelayMs: count,
          fired: count,
          falseAlarms: count,
          unproven: count.describe("The runs that prove nothing about it"),
          why: z.string().describe("Why they do not").optional(),
        }),
      ),
      blindSpots: count.describe("How often clients were affected and nothing fired"),
      firstBlindSpots: z.array(
        z.looseObject({ seed: count, fromMs: count, toMs: count, harm: z.string(), faults: z.array(z.string()) }),
      ),
      notes: z.array(z.string()),
    })
    .describe("With `observe`: how each alert and detector fared over all runs")
    .optional(),
  digest: z.string().describe("Of all runs: equal digests, equal campaigns"),
  failures: z.array(failure),
  timing: z
    .looseObject({
      wallMs: z.number(),
      workers: count,
      simulations: record(
        z.looseObject({ count, virtualUs: us, events: count, roundTrips: count.optional(), cpuMs: count.optional() }),
      )
        .describe("What the workers have simulated, by reason")
        .optional(),
    })
    .describe("The wall clock: different each time"),
});

const measuredOn = z
  .looseObject({ files: z.array(z.string()), code: z.string() })
  .describe("The scenario files that were run, and the SHA-256 of them and of all code that they run")
  .optional();

const confidence = z.looseObject({
  protocol: z.string(),
  runs: count,
  virtualUs: us,
  distinct: z.looseObject({ count, exact: z.boolean() }).describe("Runs that differ from all others of their scenario"),
  faults: z.looseObject({ items: count, effective: count, unplanned: count.optional().describe("Those that no run had") }),
  ineffective: z.array(z.string()).optional().describe("The names of the faults that were planned and had no effect"),
  goals: z.looseObject({ all: count, reached: count }),
  planted: z.looseObject({ mutants: count, caught: count }).describe("Wrong variants that this suite plants"),
  measured: z
    .looseObject({
      protocol: z.string(),
      scenario: z.string().describe("The scenario that was measured; else it was the protocol's general one").optional(),
      ...{ mutants: count, found: count, medianRuns: count, within: count },
      on: measuredOn,
    })
    .optional()
    .describe("How many mutants the last `seedquake mutants` found"),
  scored: z
    .array(z.looseObject({ scenario: z.string(), caught: count, of: count, on: measuredOn }))
    .optional()
    .describe("How many bugs, planted one at a time, the last `seedquake mutate` of each scenario caught"),
});

const summarySchema = z
  .looseObject({
    schemaVersion: z
      .literal(schemaVersion)
      .describe("Grows when a field changes its meaning or goes; new fields do not raise it"),
    baseSeed: count,
    interrupted: z.boolean(),
    timing: z
      .looseObject({ cpuMs: count })
      .optional()
      .describe("The CPU time of the command, with its simulated processes: different each time"),
    own: z.string().optional().describe("sha256 of the user's own files that scenarios name"),
    baseline: z
      .looseObject({
        file: z.string(),
        known: count.describe("Scenarios all of whose failures it knows"),
        fixed: z.array(z.looseObject({ scenario: z.string(), verdict: z.string(), check: z.string().optional() })),
      })
      .optional(),
    verdicts: record(count).describe("How many campaigns of each"),
    confidence: z
      .array(confidence)
      .optional()
      .describe("Of each protocol that some scenario expects to hold, how much was tried"),
    campaigns: z.array(campaign),
    missing: z
      .array(z.looseObject({ part: z.string(), error: z.string() }))
      .optional()
      .describe("Parts of the report that could not be made"),
    skipped: z
      .array(
        z.looseObject({
          file: z.string(),
          name: z.string(),
          case: z.string().optional(),
          reason: z.string(),
          isError: z.boolean().describe("The scenario had to run, so the command does not pass"),
        }),
      )
      .optional()
      .describe("Scenarios that need `--live`, or something that the computer lacks"),
    notRun: z
      .array(z.looseObject({ file: z.string(), name: z.string(), case: z.string().optional() }))
      .optional()
      .describe("Scenarios that did not get their turn"),
  })
  .describe("summary.json of seedquake");

export type Summary = z.output<typeof summarySchema>;
export type SummaryCampaign = Summary["campaigns"][number];

/** The published JSON Schema. It uses draft-07, like the schema of scenarios. */
export function summaryJsonSchema(): object {
  return z.toJSONSchema(summarySchema, { target: "draft-7" });
}

/** The file is not a summary, or has another version. The message is a whole sentence. */
export class SummaryError extends CodedError {}

/** Reads what a run wrote. @throws SummaryError */
export function readSummary(text: string, file: string): Summary {
  let data: unknown;
  try {
    data = JSON.parse(text);
  } catch {
    throw new SummaryError(
      `${file}: expected the summary of a run, found no JSON; \`seedquake run\` writes a new one`,
      "no-report",
    );
  }
  const read = summarySchema.safeParse(data);
  if (read.success) return read.data;
  const [{ path, message }] = read.error.issues as [z.core.$ZodIssue];
  throw new SummaryError(
    `${file}: expected the summary of a run, version ${schemaVersion}, found something else at ${path.join(".") || "the top level"} (${message}); \`seedquake run\` writes a new one`,
    "no-report",
  );
}
