/** Finds the test commands that the nodes of an app hold. A template is a folder of commands, and may be spread over several roles. */

import { basename } from "node:path/posix";
import { type CommandCatalog, commandKinds, isPlanned, type TestCommand } from "../../../sim/model/commands.ts";
import { didYouMean } from "../../../text/suggest.ts";
import type { FolderEntry } from "../../executables/files/folders.ts";

/** Where an image has its templates. */
export const templatesFolder = "/opt/antithesis/test/v1";

const prefixes = commandKinds.map((kind) => `${kind}_`).join(", ");

type Found = Pick<CommandCatalog, "commands" | "warnings" | "problem">;

export interface TemplateFile extends Omit<TestCommand, "kind"> {
  readonly isExecutable: boolean;
}

const kindOf = (path: string): TestCommand["kind"] | undefined =>
  commandKinds.find((kind) => basename(path).startsWith(`${kind}_`));

/** `root` is one template if it has commands itself, and otherwise a folder of templates. */
export function listTemplateFiles(role: string, root: string, list: (folder: string) => FolderEntry[]): TemplateFile[] {
  const entriesOf = (folder: string): FolderEntry[] =>
    list(folder).filter(({ name }) => !/^(?:helper_|\.|__pycache__$)/.test(name));
  const subfolders = entriesOf(root).flatMap(({ name, kind }) => (kind === "folder" ? `${root}/${name}` : []));
  const isTemplate = entriesOf(root).some(({ name, kind }) => kind !== "folder" && kindOf(name) !== undefined);
  return (isTemplate ? [root] : [root, ...subfolders]).flatMap((folder) => {
    const template = basename(folder);
    const files = entriesOf(folder).filter(({ kind }) => kind !== "folder");
    return files.map(({ name, kind }) => ({
      name: `${template}/${name}`,
      template,
      role,
      path: `${folder}/${name}`,
      isExecutable: kind === "executable",
    }));
  });
}

/** `wanted`: the only template to use. `declaring`: the roles that have the field `commands`. */
export function commandsAmong(files: readonly TemplateFile[], wanted: string | undefined, declaring: readonly string[]): Found {
  const refuse = (problem: string): Found => ({ commands: [], warnings: [], problem });
  const named = files.filter(({ path }) => kindOf(path) !== undefined);
  const empty = declaring.find((role) => !named.some((file) => file.role === role));
  if (empty !== undefined)
    return refuse(
      `the folder \`commands\` of the role ${empty} has no test command; begin the name of each with one of ${prefixes}`,
    );
  const templates = [...new Set(named.map(({ template }) => template))];
  if (wanted !== undefined && !templates.includes(wanted))
    return refuse(
      `there is no template "${wanted}"; ${templates.length === 0 ? "no node has test commands" : didYouMean(wanted, templates)}`,
    );

  const commands: TestCommand[] = [];
  const warnings = new Set<string>();
  for (const { isExecutable, ...file } of files.filter(({ template }) => template === (wanted ?? template))) {
    const kind = kindOf(file.path);
    if (kind === undefined) {
      if (isExecutable) warnings.add(`${file.name} never runs, because its name begins with none of ${prefixes} and helper_`);
    } else if (isExecutable) commands.push({ ...file, kind });
    else if (!files.some((other) => other.isExecutable && file.path.startsWith(`${other.path}.`)))
      // Only the source or the backup of another command may be left out.
      return refuse(`the test command ${file.name} of ${file.role} is not executable; run chmod +x on it, or rename it`);
  }
  if (!commands.some(isPlanned))
    warnings.add(
      `there is no driver command in ${templatesFolder} or under \`commands\` of a role, so only the services made requests`,
    );
  return { commands, warnings: [...warnings] };
}
