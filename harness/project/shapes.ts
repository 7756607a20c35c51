/** Checks the required fields of a user's protocol, workload, fault, selector or invariant before any run. */

import type { Protocol, Role } from "../protocol.ts";

type Kind = "text" | "function" | "list" | "map";

const is: Readonly<Record<Kind, (value: unknown) => boolean>> = {
  text: (value) => typeof value === "string",
  function: (value) => typeof value === "function",
  list: Array.isArray,
  map: (value) => typeof value === "object" && value !== null && !Array.isArray(value),
};

const shapes: Readonly<Record<string, Readonly<Record<string, Kind>>>> = {
  protocol: {
    ...{ name: "text", description: "text", transport: "text", roles: "list", workloads: "list", client: "map" },
    ...{ tolerates: "function", create: "function", invariants: "list", mutants: "list" },
  },
  workload: {
    ...{ name: "text", doc: "text", schema: "map", withinUs: "function", check: "function", draw: "function" },
    ...{ probes: "function", simpler: "function", history: "function", describe: "function" },
  },
  fault: {
    ...{ word: "text", doc: "text", effect: "text", lasts: "text", schema: "map", check: "function", draw: "function" },
    ...{ explicit: "function", simpler: "function", without: "function", begin: "function" },
  },
  selector: { states: "text", track: "function" },
  invariant: { name: "text", states: "text", monitor: "function" },
};

/** "its protocol has no `create`, which must be a function"; undefined when nothing is amiss. `kind` is the name of the export. */
export function findShapeError(kind: string, exported: unknown): string | undefined {
  if (!is.map(exported)) return `expected its ${kind} to be an object, found ${typeof exported}`;
  for (const [field, wanted] of Object.entries(shapes[kind]!)) {
    const value = (exported as Readonly<Record<string, unknown>>)[field];
    if (is[wanted](value)) continue;
    const found = value === undefined ? "nothing there" : Array.isArray(value) ? "a list" : typeof value;
    return `expected \`${field}\` of its ${kind} to be a ${wanted}, found ${found}; seedquake's types document this field`;
  }
  return kind === "protocol" ? findNestedShapeError(exported as Pick<Protocol, "transport" | "roles">) : undefined;
}

/** What would pass in silence, and mean something else than was written. */
function findNestedShapeError({
  transport,
  roles,
}: Partial<Pick<Protocol, "transport">> & Pick<Protocol, "roles">): string | undefined {
  // The types ask for both, and still plain JavaScript may leave out the transport, and a default size that its scenarios state.
  if (transport !== undefined && transport !== "datagram" && transport !== "stream") {
    return `expected \`transport\` of its protocol to be "datagram" or "stream", found "${String(transport)}"`;
  }
  const i = roles.findIndex(
    (role: Partial<Role> | null) => typeof role?.name !== "string" || !["number", "undefined"].includes(typeof role.default),
  );
  if (i < 0) return undefined;
  return `expected \`roles[${i}]\` of its protocol to have a name and a default number of nodes, such as { name: "server", default: 3, min: 1 }`;
}
