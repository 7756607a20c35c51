/** bad-response: an HTTP stub fails the requests for its effects, as a payment provider may. */

import * as fc from "fast-check";
import { z } from "zod";
import { type BadResponse, badResponses } from "../../sim/servers/stubs.ts";
import { didYouMean } from "../../text/suggest.ts";
import type { Cluster, Problem } from "../fault.ts";
import { nodeFault, onEach } from "../node-fault.ts";
import { checkTarget, generateTarget, parseTarget, type Target } from "../target.ts";

const word = "bad-response";

interface Options {
  readonly with?: BadResponse | undefined;
  readonly effect?: string | undefined;
}

type Rule = { readonly response: BadResponse; readonly effect?: string };

/** The cluster in which targets such as "any" choose among the stubs with effects. */
function amongStubs(cluster: Cluster): Cluster {
  const { stubs, servers } = cluster;
  return stubs === undefined ? cluster : { ...cluster, unharmed: servers.flatMap(({ id }) => (id in stubs ? [] : id)) };
}

function checkStubs(value: Target, cluster: Cluster): readonly Problem[] {
  const names = cluster.stubs && Object.keys(cluster.stubs);
  const refuse = (advice: string): Problem[] => [
    { path: [word], code: "does-not-go-together", message: `${word} applies only to an httpStub with \`effects\`; ${advice}` },
  ];
  if (names?.length === 0) return refuse("add such a role, or remove the item");
  const choice = parseTarget(value, amongStubs(cluster));
  const isStub = (node: string): boolean => names?.includes(node) !== false;
  if (typeof choice !== "string" && names !== undefined && !("pool" in choice && choice.pool.every(isStub)))
    return refuse(`write ${names.join(" or ")}`);
  return checkTarget(value, amongStubs(cluster), [word]);
}

export const badResponse = nodeFault<typeof word, Options, Rule>({
  word,
  doc: "An `httpStub` with `effects` fails each new request for an effect. A retry with the idempotency key of an effect that has happened still gets its successful response.",
  effect: "a request was refused, or its response was late, missing or an error",
  whose: "which stub fails",
  examples: ["any", "provider"],
  options: {
    with: z
      .union([z.enum(["late", "none"]), z.literal(500), z.literal(429), z.literal(503)], {
        error: "expected late, none, 500, 429 or 503",
      })
      .describe(
        "late: the request takes effect, and gets its response when the fault ends; none: it takes effect, and its connection is closed then; 500: it takes effect, and gets that status; 429 or 503: it is refused without an effect (default: one of these at random)",
      )
      .optional(),
    effect: z
      .string()
      .describe("the name of the only effect that fails (default: all)")
      .meta({ examples: ["charged"] })
      .optional(),
  },
  checkTarget: checkStubs,
  generateTarget: (value, cluster) => generateTarget(value, amongStubs(cluster)),
  check({ effect }, { stubs }) {
    const known = Object.values(stubs ?? {}).flatMap((effects) => Object.keys(effects));
    if (effect === undefined || known.length === 0 || known.includes(effect)) return [];
    return [
      { path: ["effect"], code: "unknown-name", message: `no stub has the effect "${effect}"; ${didYouMean(effect, known)}` },
    ];
  },
  draw: ({ with: response, effect }) =>
    fc
      .constantFrom(...(response === undefined ? badResponses : [response]))
      .map((one) => ({ response: one, ...(effect !== undefined && { effect }) })),
  explicit: ({ response, effect }) => ({ with: response, ...(effect !== undefined && { effect }) }),
  milder: (rule) => (rule.response === "late" || rule.response === "none" ? [{ ...rule, response: 500 }] : []),
  begin: (world, id, nodes, rule) =>
    onEach(
      nodes,
      (node) => world.stubs?.set(id, node, rule),
      (node) => world.stubs?.set(id, node, undefined),
    ),
});
