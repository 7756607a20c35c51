/** What the result of a scenario depends on, as plain data. */

/** The kinds of system under test. An app may combine several. */
export type SystemKind = "protocol" | "node-app" | "maelstrom" | "go" | "executable" | "compose" | "manifests" | "chart";

/** A file, or a folder with everything below it. It need not exist. */
export interface InputPath {
  /** Absolute. */
  readonly path: string;
  /** For a folder: only the paths from there that match this regular expression count. */
  readonly pattern?: string;
  /** For a folder: its subfolders do not count. */
  readonly isShallow?: true;
  /**
   * For a folder: files that git ignores in it do not make its sources unknown, as with a lockfile or a downloaded chart.
   * Any other input that git does not track may have changed unseen.
   */
  readonly mayBeUntracked?: true;
  /** The runs use an image that is built or unpacked from it, and images have digests. */
  readonly isOfImage?: true;
}

export interface Inputs {
  readonly kinds: readonly SystemKind[];
  readonly paths: readonly InputPath[];
  /** The images that are not pinned by a digest, and for which no build context is named. */
  readonly images: readonly string[];
  /** Why `paths` may be incomplete. Each reason is a clause that can follow "because". */
  readonly unknown: readonly string[];
}

/** The union of these lists. */
export function joinInputs(all: readonly Partial<Inputs>[]): Inputs {
  const paths = all.flatMap((one) => one.paths ?? []);
  return {
    kinds: [...new Set(all.flatMap((one) => one.kinds ?? []))],
    paths: [...new Map(paths.map((one) => [JSON.stringify(one), one])).values()],
    images: [...new Set(all.flatMap((one) => one.images ?? []))],
    unknown: [...new Set(all.flatMap((one) => one.unknown ?? []))],
  };
}
