/**
 * Finds the keys of a compose file or a manifest that its schema accepts without reading them. A result names each of them, unless a list
 * says why it cannot change that result.
 */

import { z } from "zod";

/** The schema of a value, or of the items of a list or a map, without defaults and preprocessing. */
export function coreOf(schema: z.ZodType): z.ZodType {
  const { innerType, element, valueType, out }: Record<string, z.ZodType | undefined> = Object(schema.def);
  const inner = innerType ?? element ?? valueType ?? out;
  return inner === undefined ? schema : coreOf(inner);
}

/** Whether a key asks for nothing. */
export const isUnset = (value: unknown): boolean => !value || (typeof value === "object" && Object.keys(value).length === 0);

/** A path has neither indexes nor the names in a map. `end`: its last keys, such as "deploy.mode". */
export const endsWith = (path: readonly string[], end: string): boolean => `.${path.join(".")}`.endsWith(`.${end}`);

export class HarmlessKeys {
  /** The ends of the paths of the keys that cannot change a result. */
  readonly ends: readonly string[];
  /** These other keys are harmless with one value, which is their default. */
  readonly defaults: ReadonlyMap<string, string>;

  /** `byReason`: ends of paths, separated by spaces. */
  constructor(byReason: Readonly<Record<string, string>>, defaults: Readonly<Record<string, string>>) {
    this.ends = Object.values(byReason).flatMap((ends) => ends.split(/\s+/));
    this.defaults = new Map(Object.entries(defaults));
  }

  has(path: readonly string[]): boolean {
    return this.ends.some((end) => endsWith(path, end));
  }

  /** Returns the paths of the unread keys that `value` sets, apart from the harmless ones. `path` leads to `value`. */
  othersIn(schema: z.ZodType, value: unknown, path: readonly string[] = []): (readonly string[])[] {
    if (value === undefined || value === null) return [];
    if (schema instanceof z.ZodUnknown) return this.has(path) || this.isDefault(path, value) ? [] : [path];
    if (schema instanceof z.ZodObject)
      return Object.entries(schema.shape).flatMap(([key, own]) => this.othersIn(own, Object(value)[key], [...path, key]));
    const { innerType, element, valueType, out }: Record<string, z.ZodType | undefined> = Object(schema.def);
    const [item, inner] = [element ?? valueType, innerType ?? out];
    if (item !== undefined) return Object.values(value).flatMap((one) => this.othersIn(item, one, path));
    return inner === undefined ? [] : this.othersIn(inner, value, path);
  }

  private isDefault(path: readonly string[], value: unknown): boolean {
    const [, usual] = [...this.defaults].find(([end]) => endsWith(path, end)) ?? [];
    return String(value) === usual || (isUnset(value) && usual !== "true");
  }
}
