/** The schemas of keys that can be written in several forms: nodes, clients, network, check, expect, plan. */

import { z } from "zod";
import { duration, durations, share } from "../text/units-schema.ts";
import { presets } from "./values/presets.ts";

/** `schema` with its description and examples, for editors and the reference. */
export function doc<T extends z.ZodType>(schema: T, description: string, ...examples: unknown[]): T {
  return schema.meta(examples.length === 0 ? { description } : { description, examples });
}

/** The command-line arguments of a program. */
export const argumentList = z.array(z.union([z.string(), z.number()]), {
  error: "expected a list of arguments, such as [-data, state]",
});

export const count = z.int().min(1);
const name = z
  .string()
  .regex(/^[A-Za-z][\w-]*$/, { error: "expected a name of letters, digits and dashes that starts with a letter" });
const names = z.array(name).min(1);

const someServers =
  "expected a number of servers such as 5, a range such as 3..5, or one for each role such as { coordinator: 1, participant: 3 }";
const sizes = z.string().regex(/^\d{1,9}\.\.\d{1,9}$/, { error: someServers });

export const nodes = doc(
  z.union([count, sizes, names, z.record(z.string(), z.union([z.int().min(0), sizes, names], { error: someServers }))], {
    error: someServers,
  }),
  "The number of servers, or for a protocol with several roles the number of each. With a range, each run picks a random number from it. An explicit scenario, or one with `program`, may list names instead.",
  5,
  "3..5",
  { coordinator: 1, participant: 3 },
);

export const spare = doc(
  z.union([count, names, z.record(z.string(), z.union([count, names]))], {
    error: "expected a number of spares such as 2, or a number for each role such as { acceptor: 2 }",
  }),
  "The number of extra servers that run alongside the members and can join them, for systems that support this. They are numbered after the members, and targets such as any and halves include them. With membership changes, the default is 3 for a protocol and 1 for Maelstrom nodes.",
  2,
);

export const zones = doc(
  z.record(name, names, { error: "expected zones with their nodes such as { a: [n1, n2], b: [n3] }" }),
  "Groups of nodes that can fail together. Faults can target them: crash: a, crash: zone (one at random), partition: zones.",
  { a: ["n1", "n2"], b: ["n3"] },
);

const clientKeys = z.strictObject({
  count: doc(count, "The number of clients. They are named c1, c2 ...", 4).optional(),
  names: doc(names, "The names of the clients instead of their number; only in an explicit scenario.", ["c1", "c3"]).optional(),
  target: doc(
    z.enum(["any", "sticky", "leader"]),
    "Which server a client sends its requests to: any of them, the same one until it fails (sticky), or the last one that responded (leader).",
  ).optional(),
  role: doc(
    z.string(),
    "The role that clients send their requests to (default: the protocol's choice).",
    "coordinator",
  ).optional(),
  try: doc(duration, "The timeout of one attempt: how long a client waits for a response before it retries.", "300ms").optional(),
  timeout: doc(
    duration,
    "The timeout of a whole operation, including retries. After it, the outcome of the operation is unknown.",
    "1500ms",
  ).optional(),
  impatient: doc(
    share,
    "The share of operations that a client abandons at a random time during its first attempt. Its next operation may then overtake them (default: 0%).",
    "10%",
  ).optional(),
  retry: doc(z.boolean(), "Whether a client retries, with the same request id, after an attempt times out.").optional(),
});

export const clients = doc(
  z.union([count, clientKeys], {
    error: "expected a number of clients such as 4, or a map such as { count: 4, timeout: 1500ms }",
  }),
  "The number of clients (default: 3, and 12 in some runs with tolerated faults), or a map that also says how they behave (default: the protocol's choice).",
  4,
  { count: 4, timeout: "1500ms" },
);

const exponential = z.strictObject({
  min: doc(duration, "The shortest latency.", "20ms"),
  mean: doc(duration, "The mean of the time added to the minimum.", "30ms"),
});

const heavyTail = z.strictObject({
  min: doc(duration, "The shortest latency.", "30ms"),
  median: doc(duration, "The median latency.", "40ms"),
  max: doc(duration, "The longest latency.", "2s"),
});

const distribution = z.strictObject({
  constant: doc(duration, "Every message takes this long.", "5ms").optional(),
  exponential: doc(exponential, "Mostly short, with an exponential distribution.", { min: "20ms", mean: "30ms" }).optional(),
  "heavy-tail": doc(heavyTail, "Mostly short, sometimes very long (Pareto distribution, shape 2).", {
    min: "30ms",
    median: "40ms",
    max: "2s",
  }).optional(),
});

const latency = doc(
  z.union([durations, distribution.meta({ minProperties: 1, maxProperties: 1 })], {
    error:
      "expected a duration such as 5ms, a range such as 1ms..15ms, or a distribution such as { exponential: { min: 20ms, mean: 30ms } }",
  }),
  "How long messages take (default: 1ms..5ms): a duration, a range (uniform), or a distribution.",
  "1ms..15ms",
  { exponential: { min: "20ms", mean: "30ms" } },
);

const conditions = z.strictObject({
  latency: latency.optional(),
  loss: doc(
    share,
    "The share of messages that are lost (default: 0%). On streams they are retransmitted and arrive late.",
    "1%",
  ).optional(),
  duplicate: doc(
    share,
    "The share of messages that arrive twice (default: 0%). Not for protocols on streams.",
    "0.1%",
  ).optional(),
  reliable: doc(
    z.boolean(),
    "For a program: the links between servers are streams, so each message arrives once and in order, or is lost with the rest of its connection. A connection ends with its process, and `supports: [reconnection]` also breaks it. Partitions and losses only delay messages.",
    true,
  ).optional(),
  "stream-timeout": doc(
    duration,
    "A connection breaks after this time without traffic (default: 3s). Only for protocols on streams, for reliable links (default: never), and for simulated apps, where it limits how long TCP retransmits (default: 5s; Linux, and an app with devices: 15m).",
    "500ms",
  ).optional(),
  links: doc(
    z.record(z.string(), latency),
    "Latencies of single links, each in one direction. The name of a role means all its nodes.",
    {
      "n1 -> n2": "50ms",
    },
  ).optional(),
});

const presetNames = Object.keys(presets);

export const network = doc(
  z.union([z.enum(presetNames), conditions], {
    error: `expected one of ${presetNames.join(", ")}, or a map such as { latency: 1ms..15ms, loss: 1% }`,
  }),
  "The normal conditions on every link: a preset (default: lan), or a map of latency, loss and so on.",
  "wan",
  { latency: "1ms..15ms", loss: "1%" },
);

export const check = doc(
  z.union([z.string(), z.array(z.string()).min(1)], {
    error: "expected linearizable, invariants, the name of an invariant, or a list of these",
  }),
  "The checks that judge the runs: those that the workload offers, such as linearizable, as-if-serial, converges or an isolation level; invariants (all of them); or single invariants by name (default: the workload's standard checks and all invariants). The built-in checks liveness, contract, starts and responses always apply, and naming only those keeps the default.",
  ["linearizable", "invariants"],
);

const expectation = ({ input }: { readonly input?: unknown }): string =>
  typeof input === "string" && /^(?:invalid|violat|fail|error|wrong|broken)/i.test(input)
    ? `${JSON.stringify(input)} does not say which check must fail; write { violation: any }, or name the check, as in { violation: linearizable }`
    : "expected valid, or a violation such as { violation: linearizable, within: 100 runs }";
const someRuns = { error: "expected a number of runs such as 100 runs" };

export const expect = doc(
  z.union(
    [
      z.literal("valid", { error: expectation }),
      z.strictObject({
        violation: doc(
          z.string(),
          "The check that must fail: linearizable, an invariant's name, invariants (any of them), liveness, contract, or any.",
          "linearizable",
        ),
        within: doc(
          z.string(someRuns).regex(/^[1-9]\d{0,8} runs?$/, someRuns),
          "The violation must be found within this many runs (default: all runs).",
          "100 runs",
        ).optional(),
      }),
    ],
    { error: expectation },
  ),
  "The expected result (default: valid).",
  "valid",
  { violation: "linearizable", within: "100 runs" },
);

export const planned = doc(
  z.looseObject({
    id: doc(z.string(), "The operation's id in reports. It must be unique in the file.", "o17"),
    client: doc(z.string(), "The client that invokes it.", "c1"),
    at: doc(duration, "The earliest time of the invocation.", "812.345ms"),
    via: doc(z.unknown(), "The `server` that an app is given for it. Default: the seed chooses.", "db2").optional(),
    f: doc(z.string(), "The name of the operation. Its other fields are written next to this key.", "write").optional(),
    op: doc(
      z.looseObject({ f: z.string() }),
      "The whole operation, when one of its fields is named id, client, at, via or op.",
    ).optional(),
  }),
  "One operation of a client.",
  { id: "o17", client: "c1", at: "812.345ms", f: "write", key: "x", value: 7 },
);
