/** Finds the test commands that the nodes of an app hold. A template is a folder of commands, and may be spread over several roles. */

import { basename } from "node:path/posix";
import type { NodeId } from "../../../protocol.ts";
import { type CommandCatalog, commandKinds, isPlanned, type TestCommand } from "../../../sim/servers/commands.ts";
import { didYouMean } from "../../../text/suggest.ts";
import type { FolderEntry } from "../../executables/files/folders.ts";

/** Where an image has its templates. */
export const templatesFolder = "/opt/antithesis/test/v1";

const prefixes = commandKinds.map((kind) => `${kind}_`).join(", ");

type Found = Pick<CommandCatalog, "commands" | "gaps" | "problem">;

export interface TemplateFile extends Omit<TestCommand, "kind"> {
  readonly isExecutable: boolean;
  readonly isNested: boolean;
}

const kindOf = (path: string): TestCommand["kind"] | undefined =>
  commandKinds.find((kind) => basename(path).startsWith(`${kind}_`));

/** The files of `root` and of its subfolders, each of which may be a template. Those one level further down are listed as gaps. */
export function listTemplateFiles(node: NodeId, root: string, list: (folder: string) => FolderEntry[]): TemplateFile[] {
  function filesIn(folder: string, depth: number): TemplateFile[] {
    const template = basename(folder);
    return list(folder).flatMap(({ name, kind }) => {
      const path = `${folder}/${name}`;
      if (/^(?:helper_|\.|__pycache__$)/.test(name)) return [];
      if (kind === "folder") return depth < 2 ? filesIn(path, depth + 1) : [];
      return { name: `${template}/${name}`, template, node, path, isExecutable: kind === "executable", isNested: depth === 2 };
    });
  }
  return filesIn(root, 0);
}

/** `wanted`: the only template to use. `declaring`: the nodes whose role has the field `commands`. */
export function commandsAmong(files: readonly TemplateFile[], wanted: string | undefined, declaring: readonly NodeId[]): Found {
  const refuse = (problem: string): Found => ({ commands: [], gaps: [], problem });
  const named = files.filter(({ path, isNested }) => kindOf(path) !== undefined && !isNested);
  const empty = declaring.find((node) => !named.some((file) => file.node === node));
  if (empty !== undefined)
    return refuse(`the folder \`commands\` of ${empty} has no test command; begin the name of each with one of ${prefixes}`);
  const templates = [...new Set(named.map(({ template }) => template))];
  if (wanted !== undefined && !templates.includes(wanted))
    return refuse(
      `there is no template "${wanted}"; ${templates.length === 0 ? "no node has test commands" : didYouMean(wanted, templates)}`,
    );

  const isWanted = ({ template }: TemplateFile): boolean => template === (wanted ?? template);
  // Only the source or the backup of another command may be left out.
  const isCopy = ({ path }: TemplateFile): boolean =>
    named.some((other) => other.isExecutable && path.startsWith(`${other.path}.`));
  const broken = named.find((file) => isWanted(file) && !file.isExecutable && !isCopy(file));
  if (broken !== undefined)
    return refuse(`the test command ${broken.name} of ${broken.node} is not executable; run chmod +x on it, or rename it`);
  const usable = named.filter((file) => isWanted(file) && file.isExecutable);
  const commands = usable.map(({ name, template, node, path }) => ({ name, template, node, path, kind: kindOf(path)! }));
  const executables = files.filter((file) => file.isExecutable && (file.isNested || isWanted(file)));
  const gaps = new Set(executables.flatMap((file) => whyUnused(file, commands) ?? []));
  if (!commands.some(isPlanned))
    gaps.add(
      `there is no driver command in ${templatesFolder} or under \`commands\` of a role, so only the services made requests`,
    );
  return { commands, gaps: [...gaps] };
}

function whyUnused({ name, path, template, isNested }: TemplateFile, commands: readonly TestCommand[]): string | undefined {
  if (isNested) return kindOf(path) && `${path} never runs, because it is in a subfolder of its template`;
  if (kindOf(path) === undefined) return `${name} never runs, because its name begins with none of ${prefixes} and helper_`;
  const planned = commands.filter(isPlanned);
  const isLeftOut = planned.length > 0 && !planned.some((one) => one.template === template);
  return isLeftOut ? `${name} never runs, because its template has no driver` : undefined;
}
