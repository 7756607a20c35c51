/** `init` for a compose file or manifests: writes one scenario for the HTTP service, and one for each store. */

import { existsSync, mkdirSync, readdirSync, rmdirSync } from "node:fs";
import { join, relative } from "node:path";
import { storeClients } from "../../hosts/clients/index.ts";
import { argument } from "../../report/words/names.ts";
import type { Started } from "./generated.ts";
import { candidatesOf } from "./http/candidates.ts";
import { initHttp } from "./http/init-http.ts";
import { folder as scenarios } from "./server.ts";
import { lookForImages } from "./stores/images.ts";
import { initStores } from "./stores/init-store.ts";
import type { Part, StoreOptions, Survey } from "./stores/part.ts";
import { isFile, isFolder } from "./stores/paths.ts";
import { recognize } from "./stores/recognize.ts";
import type { Stack } from "./stores/stack.ts";

const archiveNote = "note: `init` also reads an archive or an OCI layout named images.tar in the project's folder";

const linesOf = (parts: readonly Part[]): string[] => parts.flatMap(({ lines }) => ["", ...lines]).slice(1);

function stepsOf(parts: readonly Part[], { stack, folder }: Survey): string[] {
  const toPull = [...new Set(parts.flatMap((part) => part.toPull))];
  const pulls = toPull.length === 0 ? [] : stack.select(toPull, folder, []).pull;
  const runs = parts.flatMap(({ file, outcome }) => {
    if (outcome === "fails") return "do what is still needed, and run `init` again";
    return file === undefined ? [] : `npx seedquake run ${argument(file)}`;
  });
  return [...new Set([...pulls, ...parts.flatMap((part) => part.steps), ...runs])];
}

/** A stack with an HTTP service is about that, so its steps come last. */
function nextLines(ofService: Part | undefined, ofStores: readonly Part[], survey: Survey): string[] {
  const block = (title: string, parts: readonly Part[]): string[] => [
    title,
    ...stepsOf(parts, survey).map((step) => `  ${step}`),
  ];
  if (ofService?.file === undefined || ofStores.length === 0) return block("next", [ofService ?? [], ofStores].flat());
  const stores = ofStores.length === 1 ? "the store by itself" : "the stores by themselves";
  return [...block(`optionally, to test ${stores}`, ofStores), "", ...block("next", [ofService])];
}

/** Returns undefined if the stack has neither. */
export async function initStack(stack: Stack, options: StoreOptions): Promise<Started | undefined> {
  const { project } = options;
  const archive = [...stack.folders, project].map((one) => join(one, "images.tar")).find((one) => isFile(one) || isFolder(one));
  const images = await lookForImages(stack.images, archive);
  const services = stack.describe(images.settings);
  const stores = recognize(services, stack, storeClients);
  const candidates = candidatesOf(stack, services, stores);
  const folder = join(project, scenarios);
  const isNew = !existsSync(folder);
  mkdirSync(folder, { recursive: true });
  const survey = { stack, services, stores, images, folder, archive };
  const ofService = await initHttp(survey, candidates, options);
  const applications = candidates.flatMap(({ service, isLikely }) => (isLikely ? service : []));
  const marked = services.map((one) => ({ ...one, isApplication: applications.includes(one.name) }));
  const ofStores = await initStores({ ...survey, services: marked }, options);
  const parts = [ofService ?? [], ofStores].flat();
  if (isNew && readdirSync(folder).length === 0) rmdirSync(folder);
  if (parts.length === 0) return undefined;
  const working = parts.find(({ outcome }) => outcome === "works");
  return {
    lines: [...linesOf(parts), ...(images.settings.size === 0 && archive === undefined ? ["", archiveNote] : [])],
    next: nextLines(ofService, ofStores, survey),
    search: working && {
      args: [relative(project, working.file!), "--runs", String(working.tableRuns)],
      hasLongRuns: true,
      table: { runs: working.tableRuns, startMs: working.startMs },
    },
    hasFailed: working === undefined && (ofStores[0] ?? ofService)!.outcome === "fails",
  };
}
