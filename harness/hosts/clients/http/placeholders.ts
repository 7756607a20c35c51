/**
 * Puts the values into a request that are known only during a run: those that `setup` has saved, and the UUID of a write.
 * Until then a placeholder stands for each. No encoding changes it, so it is found in a path, a form and JSON alike.
 */

import { createHash } from "node:crypto";
import type { Step } from "../target.ts";

export interface SavedValue {
  readonly text: string;
  /** It is set if the value was a number in JSON. It is one again where it fills a whole string of a `json` body. */
  readonly isNumber?: true;
}

export type SavedValues = Readonly<Record<string, SavedValue>>;

export const placeholderOf = (name: string): string => `sq~${name}~x`;
const anyPlaceholder = /sq~(\w+)~x/g;
const inJson = /(?<!\\)"sq~(\w+)~x"(?!:)|sq~(\w+)~x/g;

export const hasPlaceholder = (text: string): boolean => text.search(anyPlaceholder) >= 0;

/** Writes each placeholder as the scenario has it. */
export const withVariableNames = (text: string): string => text.replace(anyPlaceholder, "$$$1");

const find = (values: SavedValues, name: string): SavedValue | undefined =>
  Object.hasOwn(values, name) ? values[name] : undefined;

/** Other placeholders stay. */
export function fillText(text: string, values: SavedValues, encode = (value: string) => value): string {
  return text.replace(anyPlaceholder, (found, name: string) => encode(find(values, name)?.text ?? found));
}

export function fillFields(fields: Step["headers"], values: SavedValues): Record<string, string> {
  return Object.fromEntries(Object.entries(fields).map((pair) => pair.map((text) => fillText(text, values))));
}

function fillJson(body: string, values: SavedValues): string {
  return body.replace(inJson, (found, whole?: string, part?: string) => {
    const value = find(values, whole ?? part!);
    if (value === undefined) return found;
    if (whole === undefined) return JSON.stringify(value.text).slice(1, -1);
    return value.isNumber ? value.text : JSON.stringify(value.text);
  });
}

export function fillStep(step: Step, values: SavedValues): Step {
  const { path, page, headers, form, body, isJson, contains } = step;
  return {
    ...step,
    path: fillText(path, values, encodeURIComponent),
    headers: fillFields(headers, values),
    ...(page !== undefined && { page: fillText(page, values, encodeURIComponent) }),
    ...(form !== undefined && { form: fillFields(form, values) }),
    ...(body !== undefined && { body: (isJson ? fillJson : fillText)(body, values) }),
    ...(contains !== undefined && { contains: fillText(contains, values) }),
  };
}

/** Returns a UUID of version 4, which is the same for the write and the reads of a job. */
export function uuidOf(seed: string, job: number): string {
  const hex = createHash("sha256").update(`${seed} ${job}`).digest("hex");
  return hex.replace(/^(.{8})(.{4}).(.{3}).(.{3})(.{12}).*/, "$1-$2-4$3-8$4-$5");
}
