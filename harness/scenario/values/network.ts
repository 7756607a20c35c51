/** The conditions on the links (latency, loss, duplicates): reading and writing them. */

import { parseLink, resolveLinks } from "../../faults/links.ts";
import type { Protocol } from "../../protocol.ts";
import type { Latency, NetworkConditions } from "../../sim/model/fault-target.ts";
import { formatShare, formatUs, parseDuration, parseShare } from "../../text/units.ts";
import type { Scenario } from "../../worlds/scenario.ts";
import type { World } from "../../worlds/world.ts";
import type { Report } from "../problems/problems.ts";
import type { ScenarioFile } from "../schema.ts";
import { presets } from "./presets.ts";
import { compileRange } from "./ranges.ts";

type Network = ScenarioFile["network"];
type Nodes = Pick<Scenario, "servers" | "clients">;
type Transport = Protocol["transport"];

export function compileNetwork(network: Network, nodes: Nodes, transport: Transport, report: Report): NetworkConditions {
  const written = compileParts(network, nodes, report);
  if (transport !== "stream" || written.duplicatePpm === 0) return written;
  // A preset may include duplicates for protocols on datagrams. Written explicitly, they are an error.
  if (typeof network === "object") {
    const message = "this protocol uses streams, where no message arrives twice; remove the key";
    report(["network", "duplicate"], "transport", message);
  }
  return { ...written, duplicatePpm: 0 };
}

/** The key `reliable`. Other kinds of system choose their transport in their own code. */
export function reliableLinks(network: Network, { runs }: World, report: Report): Pick<Scenario, "hasReliableLinks"> {
  if (typeof network !== "object" || network.reliable === undefined) return {};
  if (runs === "program") return network.reliable ? { hasReliableLinks: true } : {};
  const instead =
    runs === "app"
      ? "the TCP connections of an app are reliable already"
      : 'a protocol declares `transport: "stream"` in its definition';
  report(["network", "reliable"], "transport", `this key is for a program, and ${instead}; remove the key`, "key");
  return {};
}

/** After how long without traffic a connection breaks, when the scenario sets it. */
export function streamTimeout(
  network: Network,
  transport: Transport,
  report: Report,
): { readonly streamTimeoutUs: number } | undefined {
  const text = typeof network === "object" ? network["stream-timeout"] : undefined;
  if (text === undefined) return undefined;
  const path = ["network", "stream-timeout"];
  const streamTimeoutUs = parseDuration(text)!;
  if (transport !== "stream") {
    report(path, "transport", "this protocol uses datagrams, which have no connections; remove the key", "key");
    return undefined;
  }
  if (streamTimeoutUs === 0) report(path, "wrong-range", `expected a duration above 0, found ${text}`);
  return { streamTimeoutUs };
}

function compileParts(network: Network, nodes: Nodes, report: Report): NetworkConditions {
  const lan = presets["lan"]!;
  if (network === undefined) return lan;
  if (typeof network === "string") return presets[network]!;
  return {
    latency: network.latency === undefined ? lan.latency : (compileLatency(network.latency, report) ?? lan.latency),
    lossPpm: network.loss === undefined ? 0 : parseShare(network.loss)!,
    duplicatePpm: network.duplicate === undefined ? 0 : parseShare(network.duplicate)!,
    ...(network.links !== undefined && { links: compileLinks(network.links, nodes, report) }),
  };
}

/** `n1 -> n2: 50ms`: the latency of one link in one direction. */
function compileLinks(
  written: Readonly<Record<string, LatencyInput>>,
  nodes: Nodes,
  report: Report,
): NonNullable<NetworkConditions["links"]> {
  const seen = new Set<string>();
  return Object.entries(written).flatMap(([name, value]) => {
    const path = ["network", "links", name];
    const ends = name.split("->").map((end) => end.trim());
    const [from, to] = ends;
    if (ends.length !== 2 || from === undefined || to === undefined) {
      report(path, "links", `expected a link such as n1 -> n2, found "${name}"`, "key");
      return [];
    }
    const meant = resolveLinks([{ from, to }], nodes);
    if (typeof meant === "string") {
      report(path, "links", meant, "key");
      return [];
    }
    const own = compileLatency(value, report, path);
    const twice = meant.find((link) => seen.has(link));
    if (twice !== undefined) report(path, "named-twice", `the link "${twice}" is listed twice; list it once`, "key");
    for (const link of meant) seen.add(link);
    return own === undefined ? [] : meant.map((link) => ({ ...parseLink(link)!, latency: own }));
  });
}

type LatencyInput = NonNullable<Exclude<ScenarioFile["network"], string | undefined>["latency"]>;

function compileLatency(value: LatencyInput, report: Report, path = ["network", "latency"]): Latency | undefined {
  if (typeof value === "string") {
    const { minUs, maxUs } = compileRange(value, path, report);
    return value.includes("..") ? { kind: "uniform", minUs, maxUs } : { kind: "constant", us: minUs };
  }
  const kinds = Object.keys(value);
  if (kinds.length !== 1) {
    report(
      path,
      "either-or",
      `expected exactly one of constant, exponential, heavy-tail, found ${kinds.join(" and ") || "none"}`,
    );
    return undefined;
  }
  if (value.constant !== undefined) return { kind: "constant", us: parseDuration(value.constant)! };
  if (value.exponential !== undefined) {
    return { kind: "exponential", minUs: parseDuration(value.exponential.min)!, meanUs: parseDuration(value.exponential.mean)! };
  }
  const { min, median, max } = value["heavy-tail"]!;
  const tail = {
    kind: "heavy-tail",
    minUs: parseDuration(min)!,
    medianUs: parseDuration(median)!,
    maxUs: parseDuration(max)!,
  } as const;
  if (tail.medianUs < tail.minUs)
    report(
      [...path, "heavy-tail", "median"],
      "wrong-range",
      `${median} is less than "min" (${min}); expected a value between "min" and "max"`,
    );
  if (tail.maxUs < tail.medianUs)
    report([...path, "heavy-tail", "max"], "wrong-range", `${max} is less than "median" (${median}); expected a longer duration`);
  return tail;
}

/** The network as a scenario writes it, with every part written out. */
export function explicitNetwork(
  { latency, lossPpm, duplicatePpm, links }: NetworkConditions,
  streamTimeoutUs?: number,
  isReliable = false,
): object {
  return {
    latency: explicitLatency(latency),
    loss: formatShare(lossPpm),
    duplicate: formatShare(duplicatePpm),
    ...(isReliable && { reliable: true }),
    ...(streamTimeoutUs !== undefined && { "stream-timeout": formatUs(streamTimeoutUs) }),
    ...(links !== undefined && {
      links: Object.fromEntries(links.map((link) => [`${link.from} -> ${link.to}`, explicitLatency(link.latency)])),
    }),
  };
}

function explicitLatency(latency: Latency): unknown {
  switch (latency.kind) {
    case "constant":
      return formatUs(latency.us);
    case "uniform":
      // A range with equal ends stays a range, so that it loads as the same distribution.
      return `${formatUs(latency.minUs)}..${formatUs(latency.maxUs)}`;
    case "exponential":
      return { exponential: { min: formatUs(latency.minUs), mean: formatUs(latency.meanUs) } };
    case "heavy-tail":
      return { "heavy-tail": { min: formatUs(latency.minUs), median: formatUs(latency.medianUs), max: formatUs(latency.maxUs) } };
  }
}
