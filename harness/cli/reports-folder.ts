/** Chooses the folder for a command's reports, so that they replace none of the user's files. */

import { existsSync } from "node:fs";
import { resolve } from "node:path";
import { reportFolders } from "../hosts/common/paths.ts";
import { chooseFolder, type FileGroup } from "../report/own-files.ts";
import { complain } from "./terminal.ts";

/** The folder itself, or a subfolder of it, which is announced. `groups`: the files that will be written; default: the summaries. */
export function folderToWrite(wanted: string, groups: readonly FileGroup[] = ["reports"]): string {
  const { folder, obstacle } = chooseFolder(wanted, groups);
  if (obstacle === undefined) return folder;
  complain(`${obstacle} was not written by seedquake, so it is kept, and seedquake writes to ${folder} instead`);
  return folder.replaceAll("\\", "/");
}

/** The flags with the reports folder that `folderToWrite` chooses. */
export function withReportsFolder<Flags extends { readonly out: string }>(flags: Flags): Flags {
  const out = folderToWrite(flags.out);
  reportFolders.add(resolve(out));
  return { ...flags, out };
}

/** Where an earlier command that was given this folder has left its reports. */
export function folderToRead(given: string, groups: readonly FileGroup[] = ["reports"]): string {
  const { folder } = chooseFolder(given, groups);
  return existsSync(folder) ? folder : given;
}
