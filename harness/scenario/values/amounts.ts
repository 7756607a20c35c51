/** The amounts in a scenario (durations, rates, counts) that can be varied one at a time, each under a path such as "nap.for". */

import { z } from "zod";
import { didYouMean } from "../../text/suggest.ts";
import { formatShare, formatUs, parseRange, parseShares, patterns } from "../../text/units.ts";
import { put, variants } from "../cases.ts";
import type { Catalogue } from "../catalogue.ts";
import { writeData } from "../plan/expand.ts";
import type { Path } from "../problems/problems.ts";
import { envelope, faultSchema } from "../schema.ts";
import { renameOldSpellings } from "../stored/migrate.ts";
import { readYaml } from "../text/yaml.ts";
import { replacePathsWithNames } from "../user-modules.ts";
import { whenWords } from "../words.ts";
import { optionKind } from "./options.ts";

/** Durations count in microseconds, rates in parts per million. */
type AmountKind = "duration" | "rate" | "number";

export interface Amount {
  /** Its name on the command line: "nap.for", "workload.lease", "options.heartbeat", "settle". */
  readonly path: string;
  /** Other names: `skewed.drift` is the only amount that a clock-drift has of its own. */
  readonly also?: readonly string[];
  readonly at: Path;
  readonly kind: AmountKind;
  /** -1: a negative amount, which grows downwards. 0: a range around zero, which grows on both sides. */
  readonly sign: 1 | -1 | 0;
  /** The file's amount without its sign. Absent where a default applies that the file does not write. */
  readonly size?: number;
}

type Keys = Readonly<Record<string, unknown>>;

/** One case of a file, as data. */
export interface Spread {
  readonly data: Keys;
  readonly amounts: readonly Amount[];
}

/** `text` has been loaded before with this catalogue; `name` is its case. */
export function spread(text: string, file: string, name: string | undefined, catalogue: Catalogue): Spread {
  const yaml = readYaml(text);
  if (!("data" in yaml)) throw new Error("only a loaded scenario has amounts");
  const variant = variants(renameOldSpellings(yaml.data).data as Keys, () => {}).find((one) => one.name === name);
  if (variant === undefined) throw new Error(`there is no case "${name}"`);
  // The result is written to another folder, so user modules are named from the working directory.
  const { claim: _claim, ...data } = replacePathsWithNames(variant.data, catalogue.own?.names[file] ?? {}) as Keys;
  return { data, amounts: [...faultAmounts(data, catalogue), ...otherAmounts(data, catalogue)] };
}

/** The amount at this path, or a sentence that suggests the path that was probably meant. */
export function amountAt(amounts: readonly Amount[], path: string): Amount | string {
  const exact = amounts.find((amount) => amount.path === path) ?? amounts.find(({ also }) => also?.includes(path));
  if (exact !== undefined) return exact;
  const own = amounts.filter(({ path: other }) => other.startsWith(`${path.split(".")[0]}.`));
  const [only, ...others] = own;
  if (only !== undefined && others.length === 0 && !path.includes(".")) return only;
  const known = (own.length > 0 ? own : amounts).map(({ path: other }) => other);
  return `there is no adjustable value "${path}" in this scenario; ${didYouMean(path, known)}`;
}

/** The file with another amount at this place, as text that loads by itself. A range becomes this single amount; a range around zero stays one. */
export function withAmount({ data }: Spread, amount: Amount, size: number): string {
  const entries = Object.entries(put(data, amount.at, formatAmount(amount, size)) as Keys);
  return writeData(entries);
}

/** "2s", "6%", "3": the amount as a scenario writes it. */
export function formatAmount({ kind, sign }: Pick<Amount, "kind" | "sign">, size: number): string | number {
  if (kind === "number") return sign < 0 ? -size : size;
  const format = kind === "duration" ? formatUs : formatShare;
  return sign === 0 ? `${format(-size)}..${format(size)}` : format(sign * size);
}

/** Reads an amount from the command line, where the sign of the scenario's amount is implied. Undefined when the text is of another kind. */
export function readSize(text: string, { kind }: Pick<Amount, "kind">): number | undefined {
  const read = kind === "number" ? Number(/^\d+$/.test(text) ? text : Number.NaN) : parseSignedSize(text, kind)?.size;
  return read === undefined || Number.isNaN(read) ? undefined : read;
}

function faultAmounts({ faults }: Keys, catalogue: Catalogue): Amount[] {
  const unnamed = new Map<string, number>();
  return ((faults ?? []) as readonly Keys[]).flatMap((item, i): Amount[] => {
    const here = catalogue.faults.filter(({ word }) => Object.hasOwn(item, word));
    const fault = here.find((one) => here.every(({ word }) => Object.hasOwn(faultSchema(one).shape, word)));
    if (fault === undefined) return [];
    const { word } = fault;
    const nth = (unnamed.get(word) ?? 0) + 1;
    if (item["name"] === undefined) unnamed.set(word, nth);
    const id = typeof item["name"] === "string" ? item["name"] : `${word}-${nth}`;
    const shape = faultSchema(fault).shape as Readonly<Record<string, z.ZodType>>;
    return Object.entries(shape).flatMap(([key, schema]): Amount[] => {
      const time = (whenWords as readonly string[]).includes(key);
      // A moment is no amount, and a time that the item does not have would make it another item.
      if (key === "name" || (time && item[key] === undefined)) return [];
      const at = ["faults", i, key];
      const found = amountsIn(item[key], `${id}.${key}`, at, schema);
      const main = !Object.hasOwn(envelope, key) && key !== word;
      return main
        ? found.map((amount) => ({ ...amount, also: [word, ...word.split("-")].map((part) => `${id}.${part}`) }))
        : found;
    });
  });
}

function otherAmounts(data: Keys, { protocols, workloads }: Catalogue): Amount[] {
  const protocol = protocols.find(({ name }) => name === data["protocol"]);
  // A scenario with `connect` need not name a workload.
  const [serving = "", settings] = Object.entries((data["workload"] ?? {}) as Keys)[0] ?? [];
  const workload = workloads.find(({ name }) => name === serving);
  const options = (data["options"] ?? {}) as Keys;
  return [
    ...Object.entries(shapeOf(workload?.schema)).flatMap(([key, schema]) =>
      amountsIn((settings as Keys)[key], `workload.${key}`, ["workload", serving, key], schema),
    ),
    ...Object.entries(protocol?.options ?? {}).flatMap(([key, spec]) => {
      const kind = optionKind(spec);
      if (kind === "flag" || kind === "choice") return [];
      return amountsIn(options[key] ?? spec.default, `options.${key}`, ["options", key]);
    }),
    ...["network", "clients", "nodes", "spare", "settle"].flatMap((key) => amountsIn(data[key], key, [key])),
  ];
}

function shapeOf(schema: unknown): Readonly<Record<string, z.ZodType>> {
  return schema instanceof z.ZodObject ? (schema.shape as Readonly<Record<string, z.ZodType>>) : {};
}

/** The amounts at a path. Where the file has nothing, the schema says which kind of amount it would accept. */
function amountsIn(value: unknown, path: string, at: Path, schema?: z.ZodType): Amount[] {
  if (value === undefined) return schema === undefined ? [] : unsetAmounts(schema, path, at);
  if (typeof value === "number")
    return Number.isSafeInteger(value) && value >= 0 ? [{ path, at, kind: "number", sign: 1, size: value }] : [];
  if (typeof value === "string") {
    const kind = patterns.shifts.test(value)
      ? "duration"
      : patterns.rates.test(value) || patterns.shares.test(value)
        ? "rate"
        : undefined;
    return kind === undefined ? [] : [{ path, at, kind, ...parseSignedSize(value, kind)! }];
  }
  if (typeof value !== "object" || value === null || Array.isArray(value)) return [];
  return Object.entries(value).flatMap(([key, field]) => amountsIn(field, `${path}.${key}`, [...at, key]));
}

function unsetAmounts(schema: z.ZodType, path: string, at: Path): Amount[] {
  const takes = (value: unknown): boolean => schema.safeParse(value).success;
  if (takes("1s") && !takes("1%") && !takes("word")) return [{ path, at, kind: "duration", sign: 1 }];
  if (takes("1%") && !takes("1s") && !takes("word")) return [{ path, at, kind: "rate", sign: 1 }];
  return [];
}

function parseSignedSize(
  text: string,
  kind: "duration" | "rate",
): { readonly sign: 1 | -1 | 0; readonly size: number } | undefined {
  const range = kind === "duration" ? parseRange(text) : parseShares(text);
  if (range === undefined) return undefined;
  const [min, max] = "minUs" in range ? [range.minUs, range.maxUs] : [range.minPpm, range.maxPpm];
  const size = Math.max(Math.abs(min), Math.abs(max));
  return { size, sign: min < 0 && max > 0 ? 0 : min < 0 ? -1 : 1 };
}
