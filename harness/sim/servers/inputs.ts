/** What a run of executables depends on outside of its scenario, and how that differs between two runs. */

/** Plain data, which a counterexample keeps under the key `inputs`. */
export interface RunInputs {
  /** The model name of the real processor. */
  readonly processor: string;
  /** The path of each executable outside the project, by its name in the app file. A program sees that path. */
  readonly programs?: Readonly<Record<string, string>> | undefined;
  /** The hash of each real file that was read, by its path on the simulated machine. A path that ends with a slash stands for a folder's files. */
  readonly files: Readonly<Record<string, string>>;
}

const maxNamed = 3;

/** The project's files come first, as they are the likeliest cause, and the machine's settings last. */
function rankOf(path: string): number {
  if (path.startsWith("/app/")) return 0;
  return isSetting(path) ? 2 : 1;
}

/** These files differ between most machines, as the loader's cache does, and seldom change a run. */
export const isSetting = (path: string): boolean => path.startsWith("/etc/");

/** "/app/a, /app/b, /app/c and 2 more files". */
export function listFiles(paths: readonly string[]): string {
  const named = paths.toSorted((a, b) => rankOf(a) - rankOf(b)).slice(0, maxNamed);
  const more = paths.length - named.length;
  return more === 0 ? named.join(", ") : `${named.join(", ")} and ${more} more ${more === 1 ? "file" : "files"}`;
}

/** The files that both runs have read, with other contents. */
export function changedFiles(then: RunInputs, now: RunInputs): string[] {
  return Object.keys(then.files).filter((path) => Object.hasOwn(now.files, path) && now.files[path] !== then.files[path]);
}

/** A phrase for each program that is installed elsewhere now. */
export function movedPrograms({ programs: then = {} }: RunInputs, { programs: now = {} }: RunInputs): string[] {
  return Object.keys(then)
    .filter((name) => Object.hasOwn(now, name) && now[name] !== then[name])
    .map((name) => `${name} (then ${then[name]}, now ${now[name]})`);
}

/** What differs between two runs of one plan, as a phrase that follows "changed: ". Undefined if nothing does. */
export function describeChanges(then: RunInputs, now: RunInputs): string | undefined {
  const changed = changedFiles(then, now);
  const parts = [...movedPrograms(then, now), ...(changed.length > 0 ? [listFiles(changed)] : [])];
  const onlyNow = Object.keys(now.files).filter((path) => !Object.hasOwn(then.files, path));
  const onlyThen = Object.keys(then.files).filter((path) => !Object.hasOwn(now.files, path));
  if (onlyNow.length > 0) parts.push(`${listFiles(onlyNow)} (not read then)`);
  if (onlyThen.length > 0) parts.push(`${listFiles(onlyThen)} (not read now)`);
  if (then.processor !== now.processor) parts.push(`the processor (then ${then.processor}, now ${now.processor})`);
  return parts.length === 0 ? undefined : parts.join("; ");
}
