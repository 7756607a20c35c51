/** The variables from which a container takes its settings. */

import type { ImageSettings } from "../../../hosts/images/archive.ts";

/** By a convention of many images, NAME_FILE names a file with the value of NAME. `files`: those that it mounts. */
export function environmentOf(
  image: ImageSettings,
  own: Readonly<Record<string, string | null>>,
  files: Readonly<Record<string, string>>,
): Record<string, string> {
  const inherited = (image.Env ?? []).map((line) => line.split(/=(.*)/s, 2));
  const set = [...inherited, ...Object.entries(own)].filter((entry): entry is [string, string] => typeof entry[1] === "string");
  const fromFiles = set.flatMap(([name, path]) =>
    name.endsWith("_FILE") && Object.hasOwn(files, path) ? [[name.slice(0, -"_FILE".length), files[path]!.trim()]] : [],
  );
  return Object.fromEntries([...set, ...fromFiles]);
}
