/** Files that are to be saved. Their names and links come from the programs under test, and may be anything. */

export interface SavedFolder {
  readonly kind: "folder";
  readonly children: ReadonlyMap<string, Saved>;
}

export interface SavedFile {
  readonly kind: "file";
  readonly size: number;
  readonly isExecutable: boolean;
  /** What lies between them is a hole. */
  pieces(): Iterable<readonly [at: number, bytes: Buffer]>;
}

export type Saved =
  | SavedFolder
  | SavedFile
  | { readonly kind: "link"; readonly to: string }
  /** Only the manifest has it. `what`: "a socket". */
  | { readonly kind: "omitted"; readonly what: string };
