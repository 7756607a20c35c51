/** Converts an app's definition to plain data. Each function in it is replaced by `true`. */

import { findUnknownField } from "../apps/known-fields.ts";
import type { App, AppRole, PostgresOptions } from "../common/define.ts";
import { type Needs, needsOf } from "../common/needs.ts";

export interface RoleOutline
  extends Partial<Pick<AppRole, "entry" | "nodes" | "files" | "empty" | "modules" | "replace" | "setup" | "envFile">> {
  readonly command?: unknown;
  readonly go?: unknown;
  readonly executable?: unknown;
  readonly cwd?: unknown;
  readonly ports?: unknown;
  readonly service?: string;
  readonly options?: PostgresOptions;
}

export interface Outline extends Pick<App, "description" | "timeoutMs" | "maintenance" | "doesNotTolerate"> {
  readonly roles?: Readonly<Record<string, RoleOutline>>;
  readonly client?: RoleOutline;
  readonly needs: readonly Needs[];
  /** See `findUnknownField`. An outline with it has no other field. */
  readonly unknownField?: string;
  readonly connect?: unknown;
  readonly operate?: unknown;
  readonly ready?: unknown;
  readonly setup?: unknown;
  readonly isolation?: unknown;
  readonly facts?: Readonly<Record<string, { readonly source: string; readonly flags: string }>>;
}

export function outlineText(app: Partial<App> | undefined): string {
  const unknownField = findUnknownField(app ?? {});
  return JSON.stringify(
    unknownField === undefined ? { ...app, needs: needsOf(app ?? {}) } : { unknownField },
    (_key, value: unknown) => {
      if (value instanceof RegExp) return { source: value.source, flags: value.flags };
      return typeof value === "function" ? true : value;
    },
  );
}
