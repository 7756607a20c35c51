/** Converts an app's definition to plain data. Each function in it is replaced by `true`. */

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
  readonly connect?: unknown;
  readonly operate?: unknown;
  readonly ready?: unknown;
  readonly setup?: unknown;
  readonly isolation?: unknown;
  readonly facts?: Readonly<Record<string, { readonly source: string; readonly flags: string }>>;
}

export function outlineText(app: Partial<App> | undefined): string {
  const {
    description,
    timeoutMs,
    roles,
    client,
    connect,
    operate,
    ready,
    setup,
    facts,
    isolation,
    maintenance,
    doesNotTolerate,
  } = app ?? {};
  const fields = {
    description,
    timeoutMs,
    roles,
    client,
    connect,
    operate,
    ready,
    setup,
    facts,
    isolation,
    maintenance,
    doesNotTolerate,
  };
  return JSON.stringify(
    { ...fields, needs: needsOf(app ?? {}), compose: app?.compose ?? app?.kubernetes },
    (_key, value: unknown) => {
      if (value instanceof RegExp) return { source: value.source, flags: value.flags };
      return typeof value === "function" ? true : value;
    },
  );
}
