/**
 * Reads the status of a PostgreSQL database, which every snapshot needs. A cache reads a part of the status again only if its
 * files have changed.
 */

import { type Catalog, catalogNames, literal, type Queries, type Sequence } from "./store-catalog.ts";

export interface Status {
  /** A digest of what cannot be restored: definitions, large objects and materialized views. */
  readonly fixed: string;
  /** `last_value` and `is_called` of each sequence, as arguments of `setval`, in the order of the catalog. */
  readonly sequences: readonly string[];
  /** Of each table, if the store polls. */
  readonly versions: readonly string[];
}

/** The relations whose rows cannot be restored. */
export const fixedRelationsOf = ({ views }: Catalog): string[] => ["pg_largeobject", "pg_largeobject_metadata", ...views];

export const valueOfSequence = ({ quoted }: Sequence): string => `(SELECT last_value || ', ' || is_called FROM ${quoted})`;

/** Returns the file nodes of the relations that may have changed since its last call. */
export type TakeChangedFiles = () => ReadonlySet<number>;

interface Entry {
  readonly status: Status;
  readonly fixedFiles: readonly number[];
  readonly sequences: readonly (Sequence & { readonly file: number })[];
}

/** Not for a store that polls. */
export class StatusCache {
  private readonly takeChangedFiles: TakeChangedFiles;
  private entry: Entry | undefined;

  constructor(takeChangedFiles: TakeChangedFiles) {
    this.takeChangedFiles = takeChangedFiles;
  }

  /** Undefined if the whole status has to be read, and passed to `set`. */
  *get(): Queries<Status | undefined> {
    const changed = this.takeChangedFiles();
    const { entry } = this;
    this.entry = undefined;
    if (entry === undefined || entry.fixedFiles.some((file) => changed.has(file))) return undefined;
    const due = entry.sequences.filter(({ file }) => changed.has(file));
    const values = due.length === 0 ? [] : (yield `SELECT ${due.map(valueOfSequence).join()}`)?.[0]?.[0];
    if (values === undefined) return undefined;
    const sequences = entry.sequences.map((one, i) => values[due.indexOf(one)] ?? entry.status.sequences[i]!);
    this.entry = { ...entry, status: { ...entry.status, sequences } };
    return this.entry.status;
  }

  *set(status: Status, catalog: Catalog): Queries<void> {
    const names = [...catalog.sequences.map(({ quoted }) => quoted), ...catalogNames, ...fixedRelationsOf(catalog)];
    // A prepared transaction commits while no session is in it, so the change would go unnoticed.
    const results = yield `SELECT pg_relation_filenode(unnest(ARRAY[${names.map(literal).join()}]::regclass[]))
      WHERE current_setting('max_prepared_transactions') = '0'`;
    const files = results?.[0]?.map(([file]) => Number(file));
    if (files?.length !== names.length) return;
    const sequences = catalog.sequences.map((one, i) => ({ ...one, file: files[i]! }));
    this.entry = { status, sequences, fixedFiles: files.slice(sequences.length) };
  }
}
