/** The item `tolerated` under `faults:`: every fault that a protocol or program is meant to tolerate, of which each run has some. */

import { z } from "zod";
import type { Cluster } from "../faults/fault.ts";
import { notTested } from "../text/notes.ts";
import { didYouMean } from "../text/suggest.ts";
import type { System } from "../worlds/world.ts";
import { type Catalogue, protocolOf, worldOf } from "./catalogue.ts";
import { type ReadItem, readItem } from "./items.ts";
import type { Report } from "./problems/problems.ts";
import type { ScenarioFile } from "./schema.ts";
import { isMarkedExplicit } from "./stored/format.ts";
import { checkTolerance } from "./values/tolerance.ts";
import { faultKinds, type Item } from "./values/tolerated-kinds.ts";

export const toleratedWord = "tolerated";

export const toleratedSchema = z.literal(toleratedWord).meta({
  description:
    "Every fault that the protocol states it tolerates. For a Maelstrom node or an app: pauses, network faults, and what `supports` adds. Each run has a different selection of them.",
});

export interface Tolerated {
  readonly items: readonly ReadItem[];
  /** One note that lists the kinds of fault that no run has, or none if there are no such kinds. */
  readonly notes: readonly string[];
}

const nothing: Tolerated = { items: [], notes: [] };

/** Other words for the same fault. */
const synonyms: Readonly<Record<string, string>> = { "power-cut": "crash" };

/** The words under `doesNotTolerate` that rule this item out. */
function wordsFor(item: Item): string[] {
  const words = [wordOf(item), ...(typeof item["inside"] === "string" ? [item["inside"]] : [])];
  if (item["restart"] === true) words.push("kill");
  // It begins with the same stop.
  if ("recreate" in item) words.push("terminate");
  // A slow sync stops a thread, or a whole server that has only one.
  if ("slow-sync" in item) words.push("pause", "delay-thread");
  return words.flatMap((word) => [word, synonyms[word] ?? word]);
}

/** Such an item asks whether files survive a crash at the worst moment. */
const testsStorage = (item: Item): boolean => "power-cut" in item || "inside" in item;

const storageNote = notTested("power cuts and aimed kills, because `tolerated` leaves them to the scenario of a store");

/** A short grace period of `terminate` may end in a kill. */
const withUsualGrace = ({ grace: _grace, ...item }: Item): Item => item;

/**
 * What `tolerated` adds to the `listed` items of a scenario; nothing if the file does not have the word. Reports where the word cannot be used.
 */
export function readTolerated(
  file: ScenarioFile,
  listed: readonly ReadItem[],
  catalogue: Catalogue,
  cluster: Cluster,
  withinUs: number,
  report: Report,
): Tolerated {
  checkTolerance(protocolOf(file, catalogue), cluster.bears, report);
  const at = file.faults?.indexOf(toleratedWord) ?? -1;
  if (at < 0) return nothing;
  const path = ["faults", at];
  if (isMarkedExplicit(file)) {
    report(path, "explicit", "an explicit scenario cannot have random values; write one item for each fault, with its own time");
    return nothing;
  }
  const system = protocolOf(file, catalogue);
  const { doesNotTolerate = [] } = system;
  const words = catalogue.faults.map(({ word }) => word);
  for (const word of doesNotTolerate)
    if (!words.includes(word))
      report(
        path,
        "unknown-name",
        `${system.name} has "${word}" in doesNotTolerate, but there is no such fault; ${didYouMean(word, words)}`,
      );

  const claim = file.supports?.indexOf("damaged-files") ?? -1;
  if (claim >= 0 && cluster.hasDamagedFiles === true && cluster.bears?.damaged === 0)
    report(
      ["supports", claim],
      "does-not-go-together",
      "damaged-files means that a majority holds intact copies of the data, but the first role has fewer than three nodes; remove it, or add replicas",
    );

  // A power cut of a real process is not offered, for example.
  const isOffered = (item: Item): boolean =>
    words.includes(wordOf(item)) && system.roles.every(({ name }) => worldOf(system).refuses(wordOf(item), name) === undefined);
  // A partition of a single server does not fit, for example.
  const fitsCluster = (item: Item): boolean => {
    const { name: _name, at: _at, every: _every, when: _when, for: _for, ...own } = item;
    const fault = catalogue.faults.find(({ word }) => word === wordOf(item))!;
    return fault.check(fault.schema.parse(own), cluster).length === 0;
  };
  const sparesStorage = system.isHttpService === true && cluster.hasServices === true && cluster.hasOwnJobs !== true;
  const applies = (item: Item): boolean => isOffered(item) && !(sparesStorage && testsStorage(item));
  const kinds = faultKinds(system, file, cluster, withinUs).map((kind) => ({ ...kind, items: kind.items.filter(applies) }));
  const items = kinds
    .flatMap((kind) => (kind.undeclared === undefined ? kind.items : []))
    .filter((item) => !wordsFor(item).some((word) => doesNotTolerate.includes(word)) && fitsCluster(item))
    .map((item) => (doesNotTolerate.includes("kill") ? withUsualGrace(item) : item))
    .flatMap(
      (item) => readItem({ ...item, name: `tolerated-${item.name}` }, path, catalogue.faults, report, () => undefined) ?? [],
    )
    .map((read): ReadItem => ({ ...read, isOptional: true }));

  const isListed = (word: string): boolean => listed.some(({ fault }) => fault.word === word);
  const undeclared = kinds.flatMap((kind) => {
    if (kind.isForStores === true && (cluster.hasServices === true || system.hasLocalRequests === true)) return [];
    const all = [...new Set(kind.items.map(wordOf))];
    const absent = all.filter((word) => !isListed(word));
    if (kind.undeclared === undefined || absent.length === 0) return [];
    if (absent.length === all.length) return kind.undeclared;
    // An orderly restart of a process says nothing about a kill.
    return worldOf(system).nodeKind !== "handlers" ? { ...kind.undeclared, name: absent.join(", ") } : [];
  });
  const excluded = doesNotTolerate.filter((word) => !isListed(word));
  const parts = [
    ...[...new Set(undeclared.map(({ declaration }) => declaration))].map((declaration) => {
      const names = undeclared.filter((kind) => kind.declaration === declaration).map(({ name }) => name);
      return `${names.join(", ")} (\`${declaration}\`)`;
    }),
    ...(excluded.length === 0 ? [] : [`${excluded.join(", ")} (remove from \`doesNotTolerate\`)`]),
  ];
  const notes = parts.length === 0 ? [] : [notTested(`faults that \`tolerated\` adds only if declared: ${parts.join("; ")}`)];
  if (sparesStorage && file.supports?.includes("persistence") && !isListed("power-cut")) notes.unshift(storageNote);
  return { items, notes: [...notes, ...notesOnVolatileRoles(system, file)] };
}

function notesOnVolatileRoles(system: System, { supports }: ScenarioFile): string[] {
  const { volatileRoles = [], serviceRoles = [] } = worldOf(system);
  // `supports` does not restart a database, which has a note of its own.
  const spared = volatileRoles.filter((role) => !serviceRoles.includes(role));
  if (spared.length === 0 || !supports?.includes("persistence")) return [];
  return [notTested(`restarts of ${spared.join(" and ")}, because of \`persistent: false\``)];
}

function wordOf(item: Item): string {
  return Object.keys(item)[1]!;
}
