/** --changed: a scenario is left out only if git shows that none of its inputs has changed. */

import { existsSync } from "node:fs";
import { join, relative, resolve, sep } from "node:path";
import { isWithin, realPathOf } from "../../hosts/common/paths.ts";
import { covers, inputsOf, isFile, shownPath } from "../../project/inputs.ts";
import { type InputPath, type Inputs, joinInputs, type SystemKind } from "../../scenario/inputs.ts";
import type { OwnFiles } from "../../scenario/user-files.ts";
import { changedFiles, readWorkTree, type WorkTree } from "./git.ts";

/** The scenario files of a command, including suites, and what loading them has produced. */
export interface LoadedFiles {
  readonly files: readonly string[];
  readonly own: OwnFiles | undefined;
}

/** The tools that each kind depends on, and that no file of the repository records. */
const beyondFiles: Readonly<Record<SystemKind, readonly string[]>> = {
  protocol: [],
  "node-app": [],
  maelstrom: [],
  go: ["the installed Go"],
  executable: ["installed programs"],
  compose: [],
  manifests: [],
  chart: ["the installed Helm"],
};

/** Why git cannot tell whether this input has changed. Undefined if it can. */
function whyUntracked(input: InputPath, { root, ignored }: WorkTree): string | undefined {
  const real = realPathOf(input.path);
  if (real === undefined || (input.mayBeUntracked && !isFile(real))) return undefined;
  // A lockfile stands for an installed package.
  if (real.includes(`${sep}node_modules${sep}`)) return undefined;
  if (!`${real}${sep}`.startsWith(`${root}${sep}`)) return `${shownPath(real)} is outside the repository`;
  const found = ignored.find((path) => covers({ ...input, path: real }, path));
  return found && `git ignores ${shownPath(found)}, whose sources are unknown`;
}

/** A changed link changes what is read at its target, and a changed target what is read through its links. */
function throughLinks(changed: readonly string[], { links }: WorkTree): string[] {
  const direct = [...new Set(changed.flatMap((path) => [path, realPathOf(path) ?? path]))];
  const linked = links.flatMap((link) => {
    const target = realPathOf(link);
    if (target === undefined) return [];
    return direct.filter((path) => isWithin(path, target)).map((path) => join(link, relative(target, path)));
  });
  return [...direct, ...linked];
}

function whyUnknown({ unknown, paths, images }: Inputs, tree: WorkTree): string | undefined {
  const untracked = paths.flatMap((input) => whyUntracked(input, tree) ?? []);
  const pulled = images.map((image) => `the image ${image} has no digest, so it may have been pulled or built again`);
  return [...unknown, ...untracked, ...pulled][0];
}

/** Says what might have affected the scenarios that are left out. */
function describeUnseen({ kinds }: Inputs): string[] {
  const unseen = new Set(kinds.flatMap((kind) => beyondFiles[kind]));
  return unseen.size === 0 ? [] : [`--changed does not see changes of: ${[...unseen].join(", ")}`];
}

/**
 * Those of `candidates` that the changes since `ref` may affect, and lines that explain the choice.
 * @throws UsageError if git cannot compare
 */
export async function affectedFiles(
  candidates: readonly string[],
  { files, own }: LoadedFiles,
  { ref, baseline }: { readonly ref: string | undefined; readonly baseline: string | undefined },
): Promise<{ readonly affected: readonly string[]; readonly notes: readonly string[] }> {
  const here = process.cwd();
  const edited = changedFiles(here, ref);
  const tree = readWorkTree(here);
  const changed = throughLinks(edited, tree);
  // In seedquake's own repository, the harness and the built-in protocols can change too.
  const isSeedquake = existsSync(join(here, "harness/protocol.ts"));
  const shared: InputPath[] = [];
  if (isSeedquake) shared.push({ path: join(here, "harness"), pattern: "^(?!.*(?:\\.test\\.ts$|testing/))" });
  if (baseline !== undefined) shared.push({ path: realPathOf(baseline) ?? resolve(baseline) });
  const byFile = await inputsOf(files, own, isSeedquake ? "protocols" : undefined);
  const affected: string[] = [];
  const notes: string[] = [];
  const leftOut: Inputs[] = [];
  for (const file of candidates) {
    const inputs = joinInputs([byFile.get(file)!, { paths: shared }]);
    const hasChanged = inputs.paths.some((input) => changed.some((path) => covers(input, path)));
    const reason = hasChanged ? undefined : whyUnknown(inputs, tree);
    if (reason !== undefined) notes.push(`--changed: ${file} runs because ${reason}`);
    if (hasChanged || reason !== undefined) affected.push(file);
    else leftOut.push(inputs);
  }
  return { affected, notes: [...notes, ...describeUnseen(joinInputs(leftOut))] };
}
