/** The cluster of a scenario: servers, spares, clients and zones by name, and how clients behave. */

import type { ClientPolicy, NodeId, Protocol, Role } from "../protocol.ts";
import { countOf } from "../text/count.ts";
import { didYouMean } from "../text/suggest.ts";
import { formatUs, parseDuration, parseShare } from "../text/units.ts";
import type { Scenario } from "../worlds/scenario.ts";
import { worldOf } from "./catalogue.ts";
import { describeValue, type Path, type Report } from "./problems/problems.ts";
import type { ScenarioFile } from "./schema.ts";
import { isMarkedExplicit } from "./stored/format.ts";
import { sparesAsked } from "./values/membership.ts";

type Servers = Scenario["servers"];

/** More than any test needs, so that a typo does not start a million nodes. */
const upper = 100;
const defaultClients = 3;
/** How many clients a run with extra clients has in all. */
const manyClients = 12;

/** The members. A protocol with one role has n1, n2 ...; with several, nodes carry the role's name, numbered where there is more than one. */
export function compileServers(file: ScenarioFile, protocol: Protocol, report: Report): Servers {
  const { nodeNames } = worldOf(protocol);
  return numberedServers(file, protocol, report).map(({ id, role }, i, all) => {
    const index = i - all.findIndex((other) => other.role === role);
    return { id: nodeNames?.get(role)?.[index] ?? id, role };
  });
}

function numberedServers(file: ScenarioFile, protocol: Protocol, report: Report): Servers {
  const naming = { first: numberingOf(file, protocol).first, allowsList: worldOf(protocol).runs === "program" };
  const { name, roles } = protocol;
  const asked = file.nodes;
  const only = roles.length === 1 ? roles[0] : undefined;
  // The servers of an app are known by their host names, which are those of its roles.
  const numbered = only !== undefined && worldOf(protocol).nodeKind !== "machines";
  if (asked !== undefined && (typeof asked !== "object" || Array.isArray(asked))) {
    if (only !== undefined) return serversOfRole(only, asked, ["nodes"], { ...naming, numbered }, file, report);
    const example = roles.map((role) => `${role.name}: ${role.default}`).join(", ");
    report(
      ["nodes"],
      "cluster",
      `${name} has several roles: expected a number for each role, found ${describeValue(asked)}; write { ${example} }`,
    );
    return [];
  }
  for (const role of Object.keys(asked ?? {})) {
    const known = roles.map(({ name }) => name);
    if (!known.includes(role))
      report(["nodes", role], "unknown-name", `${name} has no such role; ${didYouMean(role, known)}`, "key");
  }
  return roles.flatMap((role) => {
    const size = asked !== undefined && Object.hasOwn(asked, role.name) ? asked[role.name]! : role.default;
    return serversOfRole(role, size, ["nodes", role.name], { ...naming, numbered }, file, report);
  });
}

function serversOfRole(
  role: Role,
  asked: number | string | readonly string[],
  path: Path,
  { numbered: alone, first, allowsList }: { readonly numbered: boolean; readonly first: number; readonly allowsList: boolean },
  file: ScenarioFile,
  report: Report,
): Servers {
  const size = typeof asked === "string" ? endsOf(asked)[1] : asked;
  const length = typeof size === "number" ? size : size.length;
  const fewest = typeof asked === "string" ? endsOf(asked)[0] : length;
  if (fewest > length) report(path, "wrong-range", `the range ${asked} is reversed; did you mean ${length}..${fewest}?`);
  else if (fewest < length && isMarkedExplicit(file))
    report(path, "explicit", `an explicit scenario cannot have random values, found the range ${asked}; write one number`);
  const max = Math.min(role.max ?? upper, upper);
  const what = (number: number): string => (alone ? countOf(number, "node") : countOf(number, role.name));
  if (fewest < role.min) report(path, "cluster", `${file.protocol} needs at least ${what(role.min)}, found ${fewest}`);
  if (length > max) report(path, "cluster", `${file.protocol} takes at most ${what(max)}, found ${length}`);
  if (typeof size !== "number")
    return (allowsList ? size : readNameList(size, path, file, report)).map((id) => ({ id, role: role.name }));
  const numbers = Array.from({ length: Math.min(size, upper) }, (_, i) => i + first);
  const id = (number: number): NodeId => (alone ? `n${number}` : size === 1 ? role.name : `${role.name}${number}`);
  return numbers.map((number) => ({ id: id(number), role: role.name }));
}

/** The number of the first node. Programs count from n0, as in Maelstrom, unless the scenario mentions nodes and not n0. */
export function numberingOf(
  file: ScenarioFile,
  protocol: Protocol,
): { readonly first: 0 | 1; readonly notes?: readonly string[] } {
  if (worldOf(protocol).runs !== "program") return { first: 1 };
  const { nodes, description: _description, claim: _claim, protocol: _path, ...rest } = file;
  const [role] = protocol.roles;
  const size = (typeof nodes === "object" && !Array.isArray(nodes) ? nodes[role!.name] : nodes) ?? role!.default;
  const mentioned = new Set(JSON.stringify(rest).match(/\bn\d+\b/g));
  if (Array.isArray(size) || mentioned.size === 0 || mentioned.has("n0")) return { first: 0 };
  const count = typeof size === "string" ? endsOf(size)[0] : size;
  const list = Array.from({ length: Math.min(count, upper) }, (_, i) => `n${i}`).join(", ");
  const note = `the nodes are numbered from n1, because the scenario names nodes and not n0; to number them as Maelstrom does, write nodes: [${list}]`;
  return { first: 1, ...(!isMarkedExplicit(file) && { notes: [note] }) };
}

const endsOf = (range: string): [number, number] => range.split("..").map(Number) as [number, number];

/** The lower ends of the ranges under `nodes`. */
export function compileFewest({ nodes }: ScenarioFile, { roles }: Protocol): Pick<Scenario, "fewest"> {
  const asked = typeof nodes === "string" ? { [roles[0]!.name]: nodes } : Array.isArray(nodes) ? {} : (nodes ?? {});
  const ranges = Object.entries(asked).flatMap(([role, size]) => (typeof size === "string" ? [[role, endsOf(size)[0]]] : []));
  return ranges.length === 0 ? {} : { fewest: Object.fromEntries(ranges) };
}

export function compileClients(file: ScenarioFile, report: Report): readonly NodeId[] {
  const asked = typeof file.clients === "object" ? file.clients : { count: file.clients };
  if (asked.count !== undefined && "names" in asked && asked.names !== undefined) {
    report(["clients", "names"], "either-or", 'expected either "count" or "names", found both; remove one of them', "key");
  }
  if ("names" in asked && asked.names !== undefined) return readNameList(asked.names, ["clients", "names"], file, report);
  const count = asked.count ?? defaultClients;
  if (count > upper) report(["clients"], "cluster", `expected at most ${upper} clients, found ${count}`);
  return Array.from({ length: Math.min(count, upper) }, (_, i) => `c${i + 1}`);
}

/**
 * The clients that some runs have in addition, if the scenario leaves their number open. A few clients soon all wait for a server that is cut
 * off, or all follow the new leader, and then none is left to notice that two servers disagree.
 */
export function compileExtraClients({ clients }: ScenarioFile, servers: Servers): readonly NodeId[] | undefined {
  const isOpen =
    clients === undefined || (typeof clients === "object" && clients.count === undefined && clients.names === undefined);
  const extra = Array.from({ length: manyClients - defaultClients }, (_, i) => `c${defaultClients + i + 1}`);
  return isOpen && !servers.some(({ id }) => extra.includes(id)) ? extra : undefined;
}

/** The zones as written. Each must have an unused name and contain existing nodes, and no node may be in two of them. */
export function compileZones(
  file: ScenarioFile,
  nodes: readonly NodeId[],
  taken: readonly string[],
  report: Report,
): Scenario["zones"] {
  if (file.zones === undefined) return undefined;
  const all = Object.entries(file.zones);
  if (all.length === 0)
    report(
      ["zones"],
      "zones",
      "expected zones such as { a: [n1, n2], b: [n3] }, found an empty map; add some, or remove the key",
    );
  const where = new Map<NodeId, string>();
  for (const [zone, members] of all) {
    if (nodes.includes(zone) || taken.includes(zone))
      report(
        ["zones", zone],
        "zones",
        `"${zone}" is already a node, a role or a target of faults; give the zone another name`,
        "key",
      );
    for (const [i, node] of members.entries()) {
      const other = where.get(node);
      if (!nodes.includes(node))
        report(["zones", zone, i], "unknown-name", `there is no node "${node}" in this cluster; ${didYouMean(node, nodes)}`);
      else if (other !== undefined) {
        const problem =
          other === zone ? "is listed twice; list it once" : `is also in the zone ${other}; remove it from one of them`;
        report(["zones", zone, i], "zones", `${node} ${problem}`);
      }
      where.set(node, zone);
    }
  }
  return file.zones;
}

/** Servers that run but are not members at first. Their names continue the numbers of the members. */
export function compileSpares(
  file: ScenarioFile,
  protocol: Protocol,
  members: Servers,
  changing: Role | undefined,
  report: Report,
): Servers {
  const { name, roles } = protocol;
  const asked = sparesAsked(file, protocol, changing);
  if (asked === undefined) return [];
  const taking = roles.filter((role) => role.spares === true || Boolean(role.membership) || role === changing);
  const [first] = taking;
  if (first === undefined) {
    report(["spare"], "cluster", `${name} has a fixed membership and takes no spares; remove the key`, "key");
    return [];
  }
  if (typeof asked === "number" || Array.isArray(asked)) return sparesOfRole(first, asked, ["spare"]);
  return Object.entries(asked).flatMap(([role, size]) => {
    const found = taking.find((one) => one.name === role);
    const path = ["spare", role];
    if (found !== undefined) return sparesOfRole(found, size, path);
    const known = taking.map((one) => one.name);
    const why = roles.some((one) => one.name === role) ? "takes no spares in this role" : "has no such role";
    report(path, "cluster", `${name} ${why}; ${didYouMean(role, known)}`, "key");
    return [];
  });

  function sparesOfRole(role: Role, size: number | readonly string[], path: Path): Servers {
    if (typeof size !== "number")
      return readNameList(size, path, file, report).map((id) => ({ id, role: role.name, spare: true }));
    if (size > upper) report(path, "cluster", `expected at most ${upper} spares, found ${size}`);
    const before = members.filter((member) => member.role === role.name).length;
    const prefix = roles.length === 1 && worldOf(protocol).nodeKind !== "machines" ? "n" : role.name;
    let number = before + numberingOf(file, protocol).first;
    return Array.from({ length: Math.min(size, upper) }, () => {
      // A scenario may list any names for its members.
      while (members.some(({ id }) => id === `${prefix}${number}`)) number++;
      return { id: `${prefix}${number++}`, role: role.name, spare: true as const };
    });
  }
}

function readNameList(names: readonly string[], path: Path, file: ScenarioFile, report: Report): readonly NodeId[] {
  if (!isMarkedExplicit(file)) {
    report(path, "explicit", "expected a number, found a list of names, which only an explicit scenario can have");
  }
  return names;
}

/** Node names must be unique, or the rest of the scenario would be ambiguous. */
export function checkNames(servers: Servers, clients: readonly NodeId[], report: Report): void {
  const names = [...servers.map(({ id }) => id), ...clients];
  const twice = names.find((name, i) => names.indexOf(name) < i);
  if (twice === undefined) return;
  const path = clients.includes(twice) ? ["clients"] : ["nodes"];
  report(path, "named-twice", `two nodes of this cluster are named "${twice}"; rename one of them`);
}

/** The client policy of the protocol, with the changes that the scenario makes. */
export function compilePolicy(file: ScenarioFile, protocol: Protocol, members: Servers, report: Report): ClientPolicy {
  const asked = clientPolicy(file, protocol.client, report);
  const role = asked.role ?? protocol.roles[0]!.name;
  const known = protocol.roles.map(({ name }) => name);
  if (!known.includes(role))
    report(["clients", "role"], "unknown-name", `${protocol.name} has no role "${role}"; ${didYouMean(role, known)}`);
  else if (members.length > 0 && protocol.createClient === undefined && !members.some((member) => member.role === role)) {
    report(
      ["nodes"],
      "cluster",
      `clients send their requests to the role ${role}, which has no nodes; add one, or choose another role with clients: { role: ... }`,
    );
  }
  const impatient = typeof file.clients === "object" ? file.clients.impatient : undefined;
  if (impatient === undefined) return asked;
  const impatientPpm = parseShare(impatient)!;
  if (protocol.createClient !== undefined)
    report(
      ["clients", "impatient"],
      "does-not-go-together",
      `${protocol.name} has its own clients; remove the key, or shorten "timeout"`,
      "key",
    );
  // The operations after the heal must have a chance to get a response.
  else if (impatientPpm > 500_000) report(["clients", "impatient"], "wrong-range", `expected at most 50%, found ${impatient}`);
  return { ...asked, impatientPpm };
}

function clientPolicy(file: ScenarioFile, own: ClientPolicy, report: Report): ClientPolicy {
  if (typeof file.clients !== "object") return own;
  const { target, role, try: tried, timeout, retry } = file.clients;
  const timeoutMs = timeout === undefined ? own.timeoutMs : parseDuration(timeout)! / 1_000;
  const tryMs = tried === undefined ? Math.min(own.tryMs, timeoutMs) : parseDuration(tried)! / 1_000;
  for (const [key, text] of [["try", tried] as const, ["timeout", timeout] as const]) {
    if (text !== undefined && parseDuration(text) === 0)
      report(["clients", key], "wrong-range", `expected a duration above 0, found ${text}`);
  }
  if (tryMs > timeoutMs) {
    const limit = `the whole operation, ${formatUs(Math.round(timeoutMs * 1_000))}`;
    report(
      ["clients", "try"],
      "wrong-range",
      `one attempt cannot take longer than ${limit}, found ${tried}; shorten "try", or lengthen "timeout"`,
    );
  }
  const whom = role === undefined ? {} : { role };
  return { ...own, ...whom, target: target ?? own.target, tryMs, timeoutMs, retry: retry ?? own.retry };
}
