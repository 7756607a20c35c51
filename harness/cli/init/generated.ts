/** Writes the files of `init` with a checksum, so that a later `init` can replace them unless the user has changed them. */

import { createHash } from "node:crypto";
import { existsSync, readdirSync, readFileSync, rmSync } from "node:fs";
import { join } from "node:path";
import { writeUserFile } from "../../project/write-file.ts";
import { withLf } from "../../text/line-ends.ts";
import type { Search } from "./search.ts";

const mark =
  /^(?:\/\/|#|--) Written by `seedquake init`, which replaces this file only while it is unchanged \(([\da-f]{8})\)\.\r?\n/m;

/** Git may convert the line ends. */
const checksumOf = (text: string): string => createHash("sha256").update(withLf(text)).digest("hex").slice(0, 8);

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
  const comment = /\.yaml(?:\.draft)?$/.test(path) ? "#" : path.endsWith(".sql") ? "--" : "//";
  const whole = `${text}\n${comment} Written by \`seedquake init\`, which replaces this file only while it is unchanged (${checksumOf(`${text}\n`)}).\n`;
  if (usersText(path) !== undefined || (existsSync(path) && readFileSync(path, "utf8") === whole)) return false;
  writeUserFile(path, whole);
  return true;
}

/** What `init` prints after it has written files that the user must complete. */
export interface Started {
  readonly lines: readonly string[];
  readonly next: readonly string[];
  readonly hasFailed?: boolean;
  readonly search?: Search | undefined;
}

/** Like `writeGenerated`, and returns a line that says what became of the file. */
export function writeAndDescribe(path: string, text: string): string {
  if (writeGenerated(path, text)) return `wrote ${path}`;
  return `kept ${path}, which ${usersText(path) === undefined ? "is up to date" : "you have written or changed"}`;
}

/** If an earlier `init` got as far as finding requests, returns a function that puts its files back as they are now. */
export function keepWorkingFiles(project: string, name: string): (() => void) | undefined {
  const folder = join(project, "scenarios");
  const paths = (): string[] =>
    readdirSync(folder, { withFileTypes: true }).flatMap((one) =>
      one.isFile() && one.name.startsWith(`${name}.`) ? [join(folder, one.name)] : [],
    );
  const texts = new Map(paths().map((path) => [path, readFileSync(path)]));
  if (!texts.has(join(folder, `${name}.app.ts`)) || !/\bopenapi:/.test(String(texts.get(join(folder, `${name}.yaml`)))))
    return undefined;
  return () => {
    for (const path of paths()) if (!texts.has(path)) rmSync(path);
    for (const [path, text] of texts) if (!existsSync(path) || !text.equals(readFileSync(path))) writeUserFile(path, text);
  };
}
