/** Shortens the list of links in a fault's description. */

import { formatLink, parseLink } from "../../../../faults/links.ts";
import type { Link } from "../../../../sim/model/fault-target.ts";

/** A shorter list is clear as it is. */
const minLinks = 3;

type Sides = readonly [readonly string[], readonly string[]];

const distinct = (nodes: readonly string[]): string[] => [...new Set(nodes)];
const reversed = ({ from, to }: Link): Link => ({ from: to, to: from });
const linksFrom = ([starts, ends]: Sides): Link[] => starts.flatMap((from) => ends.map((to) => ({ from, to })));
const keyOf = (links: readonly Link[]): string => distinct(links.map(formatLink)).sort().join();

/** Names `side`, which faces the nodes `opposite`. */
function nameSide(side: readonly string[], opposite: readonly string[], servers: readonly string[]): string {
  const others = servers.filter((server) => !opposite.includes(server));
  const hasAllOthers = others.length > 1 && others.every((server) => side.includes(server));
  if (!hasAllOthers || side.length < opposite.length) return side.join(", ");
  const name = others.length < servers.length ? "the other servers" : "all servers";
  const rest = side.filter((node) => !others.includes(node));
  return rest.length === 0 ? name : `${name} and ${rest.join(", ")}`;
}

/** "n1 <-> n2, n3 -> n2". */
function inPairs(links: readonly Link[]): string {
  const texts = links.map(formatLink);
  const pairs = links.flatMap((link, i) => {
    const back = texts.indexOf(formatLink(reversed(link)));
    if (back < 0) return texts[i]!;
    return back < i ? [] : `${link.from} <-> ${link.to}`;
  });
  return pairs.join(", ");
}

/**
 * Words the value of a fault's option, if that is a long list of links. If they are exactly those between two sides, it names the sides:
 * "n1 is cut off from the other servers".
 */
export function shortLinks(value: unknown, servers: readonly string[], isPartition: boolean): string | undefined {
  const links = Array.isArray(value) ? value.flatMap((text) => parseLink(String(text)) ?? []) : [];
  if (links.length < minLinks) return undefined;
  const first = links[0]!;
  const starts = distinct(links.filter(({ to }) => to === first.to).map(({ from }) => from));
  const ends = distinct(links.filter(({ from }) => from === first.from).map(({ to }) => to));
  const forward = linksFrom([starts, ends]);
  if (keyOf(links) === keyOf(forward)) return `${nameSide(starts, ends, servers)} -> ${nameSide(ends, starts, servers)}`;
  if (keyOf(links) !== keyOf([...forward, ...forward.map(reversed)])) return `[${inPairs(links)}]`;
  const [few, many] = ends.length < starts.length ? [ends, starts] : [starts, ends];
  const relation = isPartition ? `${few.length === 1 ? "is" : "are"} cut off from` : "<->";
  return `${few.join(", ")} ${relation} ${nameSide(many, few, servers)}`;
}
