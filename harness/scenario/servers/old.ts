/** The key `old`: the version that the servers run until they are upgraded. */

import { z } from "zod";
import { formatUs } from "../../text/units.ts";
import type { OldVersion, Scenario } from "../../worlds/scenario.ts";
import type { System } from "../../worlds/world.ts";
import { type Catalogue, protocolOf, worldOf } from "../catalogue.ts";
import { argumentList, doc } from "../fields.ts";
import { composeSchema, imagesSchema } from "./compose.ts";
import { kubernetesSchema } from "./kubernetes.ts";

const settings = z.record(z.string(), z.union([z.boolean(), z.number(), z.string()]));

export const old = doc(
  z.strictObject({
    git: doc(
      z.string({ error: "expected a branch, tag or commit, in quotes if it looks like a number" }).min(1),
      "The same file at this branch, tag or commit.",
      "origin/main",
    ).optional(),
    build: doc(
      z.string().min(1),
      "With git: a shell command that installs the packages of that commit and builds it. It runs once, in the exported copy.",
      "npm ci && npm run build",
    ).optional(),
    protocol: doc(z.string(), "Another protocol.", "./log-v1.ts").optional(),
    app: doc(z.string(), "Another app file.", "./shop-v1.app.ts").optional(),
    compose: composeSchema.describe("Another compose file, or other settings.").optional(),
    kubernetes: kubernetesSchema.describe("Other manifests, another chart, or other values.").optional(),
    images: imagesSchema.describe("Other archives of images.").optional(),
    program: doc(z.string(), "Another program.", "./node-v1.mjs").optional(),
    options: doc(settings, "The options that differ.").optional(),
    args: doc(argumentList, "The arguments of a Maelstrom node, if they differ.").optional(),
    env: doc(settings, "The environment variables that differ.").optional(),
  }),
  "Tests an upgrade: servers start with this version, and the rest of the scenario describes the new one. See docs/guides/upgrades.md.",
  { git: "origin/main" },
);

/**
 * The upgrade of a scenario that lists none. It is spread over the time in which clients work.
 * It rolls back no complete upgrade, because many systems turn on a new format once every server has the new version.
 */
export function impliedUpgrade(withinUs: number, servers: number, mayRollBack: boolean): object {
  const range = (from: number, to: number): string =>
    [from, to].map((share) => formatUs(Math.max(1, Math.round(withinUs * share)))).join("..");
  return {
    upgrade: "all",
    at: range(0.1, 0.3),
    pace: range(0.1 / servers, 0.5 / servers),
    ...(mayRollBack && { rollback: "unfinished" }),
  };
}

/** The old system of a loaded scenario, if it has one. */
export function oldSystemOf({ old }: Pick<Scenario, "old">, catalogue: Catalogue): System | undefined {
  return old && protocolOf(old, catalogue);
}

/** The key as a counterexample writes it. `options`: the old version's, as a scenario writes them. */
export function explicitOld({ file, git, args }: OldVersion, system: System, options: object, platform?: object): object {
  const { runs } = worldOf(system);
  return {
    ...(git && { git: git.commit, build: git.build }),
    ...(platform ?? { [runs]: file }),
    args,
    ...(Object.keys(options).length > 0 && { [runs === "protocol" ? "options" : "env"]: options }),
  };
}
