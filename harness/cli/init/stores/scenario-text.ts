/** The scenario for a store. */

import { Document, visit } from "yaml";

/** A store that runs as a part of the tested one. */
interface OtherStore {
  readonly name: string;
  readonly connect: string;
}

export interface StoreScenario {
  /** The key `compose` or `kubernetes`. */
  readonly settings: Readonly<Record<string, unknown>>;
  /** From the folder of the scenario. */
  readonly archive: string | undefined;
  readonly connect: string;
  readonly others: readonly OtherStore[];
  readonly supports: readonly Claim[];
  readonly date: string | undefined;
}

const meanings = {
  persistence: "keep their data in a crash",
  recreation: "keep it in a new container",
  failover: "do without one that stays down",
  maintenance: "serve during routine maintenance",
};

export type Claim = keyof typeof meanings;

function yamlOf(fields: Readonly<Record<string, unknown>>): string {
  const document = new Document(fields);
  visit(document, {
    Seq(_, list) {
      list.flow = true;
    },
  });
  return document.toString({ lineWidth: 0, flowCollectionPadding: false }).trimEnd();
}

function commentOn({ name, connect }: OtherStore): string[] {
  const lines = [`To test ${name}, replace this key in a copy of this file:`, yamlOf({ connect })];
  return ["", ...lines.map((line) => `# ${line}`)];
}

/** Returns the lines that say what runs, and how clients reach it. */
export function openingOf({ settings, archive, connect }: Pick<StoreScenario, "settings" | "archive" | "connect">): string[] {
  const hint = "# images: [../images.tar] # archives of `docker save`; default: the local Docker or Podman";
  return [yamlOf(settings), archive === undefined ? hint : yamlOf({ images: [archive] }), yamlOf({ connect })];
}

export function scenarioTextOf({ others, supports, date, ...opening }: StoreScenario): string {
  const claims = `supports: [${supports.join(", ")}] # the servers ${supports
    .map((claim) => meanings[claim])
    .join(", ")
    .replace(/, (?!.*, )/, ", and ")}`;
  const lines = [
    ...openingOf(opening),
    ...(supports.length === 0 ? [] : [claims]),
    ...(date === undefined ? [] : [`date: ${date} # within the validity of the certificates`]),
    "faults: [tolerated]",
    "runs: 10",
    ...others.flatMap(commentOn),
  ];
  return `${lines.join("\n")}\n`;
}
