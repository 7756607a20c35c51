/** Writes the files of `init` with a checksum, so that a later `init` can replace them unless the user has changed them. */

import { createHash } from "node:crypto";
import { existsSync, readFileSync, writeFileSync } from "node:fs";

const mark =
  /^(?:\/\/|#) Written by `seedquake init`, which replaces this file only while it is unchanged \(([\da-f]{8})\)\.\r?\n/m;

/** Git may convert the line ends. */
const checksumOf = (text: string): string => createHash("sha256").update(text.replaceAll("\r\n", "\n")).digest("hex").slice(0, 8);

/** Whether `init` wrote the file with this text, whatever became of it afterwards. */
export const isFromInit = (text: string): boolean => mark.test(text);

/** The text of a file that the user wrote or changed. Undefined if there is no file, or if it is as `init` left it. */
export function usersText(path: string): string | undefined {
  if (!existsSync(path)) return undefined;
  const text = readFileSync(path, "utf8");
  return mark.exec(text)?.[1] === checksumOf(text.replace(mark, "")) ? undefined : text;
}

/** Returns whether the file has changed. One that the user wrote or changed is left alone. */
export function writeGenerated(path: string, text: string): boolean {
  const comment = path.endsWith(".yaml") ? "#" : "//";
  const whole = `${text}\n${comment} Written by \`seedquake init\`, which replaces this file only while it is unchanged (${checksumOf(`${text}\n`)}).\n`;
  if (usersText(path) !== undefined || (existsSync(path) && readFileSync(path, "utf8") === whole)) return false;
  writeFileSync(path, whole);
  return true;
}
