/** The items under `faults:`: which fault it is, when it happens, and for how long. */

import type { Cluster, Fault } from "../faults/fault.ts";
import { parseTarget, type Target, target } from "../faults/target.ts";
import { mapTexts } from "../text/masked-values.ts";
import { withoutPathTokens } from "../text/route.ts";
import { closest } from "../text/suggest.ts";
import { formatUs } from "../text/units.ts";
import type { FaultItem, RangeUs, When } from "../worlds/scenario.ts";
import type { System, World } from "../worlds/world.ts";
import { type Hint, matchSchema } from "./problems/match-schema.ts";
import { misplacedAmount } from "./problems/misplaced-amount.ts";
import { describeValue, type Path, type Report } from "./problems/problems.ts";
import { suggestFaults } from "./problems/unknown-fault.ts";
import { envelope, faultSchema, ownOptions } from "./schema.ts";
import { compileMoment, type WrittenMoment } from "./values/moments.ts";
import { compileRange } from "./values/ranges.ts";
import { everyEffect, places, whenWords } from "./words.ts";

/** An item that fits its schema. */
export interface ReadItem {
  readonly path: Path;
  readonly fault: Fault;
  /** Without its name and times, with the fault's defaults. */
  readonly item: object;
  readonly name?: string;
  readonly at?: string;
  readonly every?: string;
  readonly when?: WrittenMoment;
  readonly before?: WrittenMoment | typeof everyEffect;
  readonly after?: WrittenMoment | typeof everyEffect;
  readonly for?: string;
  readonly isOptional?: true;
}

type Keys = Readonly<Record<string, unknown>>;

/** Reads one item. Undefined when it does not fit its schema; that has been reported then. */
export function readItem(
  raw: unknown,
  path: Path,
  faults: readonly Fault[],
  report: Report,
  hint: Hint,
  system?: System,
): ReadItem | undefined {
  if (typeof raw !== "object" || raw === null || Array.isArray(raw)) {
    const example =
      typeof raw === "string" && faults.some(({ word }) => word === raw) ? `; write "- ${raw}: any", or another target` : "";
    report(path, "fault-item", `expected a fault with its target, found ${describeValue(raw)}${example}`);
    return undefined;
  }
  const keys = mapTexts(raw as Keys, withoutPathTokens);
  const fault = faultWord(keys, path, faults, report, system);
  if (fault === undefined) return undefined;

  const amount = misplacedAmount(fault, keys[fault.word]);
  if (amount !== undefined) {
    report([...path, fault.word], "wrong-value", amount);
    return undefined;
  }

  const times = Object.keys(keys).filter((key) => (whenWords as readonly string[]).includes(key));
  const bad = times.length > 1;
  if (bad) {
    const [one, two] = times;
    report(
      [...path, two!],
      "either-or",
      `a fault has only one of the keys ${whenWords.join(", ")}, found ${one} and ${two}; remove one of them`,
      "key",
    );
  }
  const { for: lasting, ...others } = keys;
  const unfit = fault.lasts === "moment" && lasting !== undefined;
  if (unfit)
    report(
      [...path, "for"],
      "does-not-go-together",
      `${fault.word} happens at a single moment and has no duration; remove the key`,
      "key",
    );
  const read = matchSchema(faultSchema(fault), unfit ? others : keys, path, report, optionHint(fault, keys, faults, hint)) as
    | Keys
    | undefined;
  if (read === undefined || bad || unfit) return undefined;
  const own = Object.fromEntries(Object.entries(read).filter(([key]) => !Object.hasOwn(envelope, key)));
  const written = Object.fromEntries(Object.entries(read).filter(([key]) => Object.hasOwn(envelope, key)));
  return { path, fault, item: own, ...written };
}

/** An option of another fault probably stands for one that this fault has. */
function optionHint(fault: Fault, item: Keys, faults: readonly Fault[], hint: Hint): Hint {
  return (key) => {
    if (!faults.some((other) => ownOptions(other).includes(key))) return hint(key);
    const free = ownOptions(fault).filter((option) => !Object.hasOwn(item, option));
    return free.length === 0
      ? `${fault.word} has no such option; remove it`
      : `${fault.word} has ${free.length === 1 ? `the option "${free[0]}" instead` : `the options ${free.join(", ")}`}`;
  };
}

/** The fault that an item names. An item names exactly one. */
function faultWord(keys: Keys, path: Path, faults: readonly Fault[], report: Report, system?: System): Fault | undefined {
  const words = faults.map(({ word }) => word);
  const here = faults.filter(({ word }) => Object.hasOwn(keys, word));
  if (here.length <= 1) {
    const [only] = here;
    if (only !== undefined) return only;
    const unknown = Object.keys(keys).filter((key) => !Object.hasOwn(envelope, key));
    const slip = unknown.find((key) => closest(key, words) !== undefined) ?? unknown[0];
    const rest = Object.keys(keys);
    const others = rest.length === 0 ? "an empty map" : `only ${rest.join(" and ")}`;
    if (slip === undefined) report(path, "fault-item", `expected one of ${words.join(", ")} with its target, found ${others}`);
    else report([...path, slip], "unknown-name", `there is no fault "${slip}"; ${suggestFaults(slip, faults, system)}`, "key");
    return undefined;
  }
  // An option of one fault can have the name of another fault.
  const meant = here.filter((fault) => here.every(({ word }) => Object.hasOwn(faultSchema(fault).shape, word)));
  if (meant.length === 1) return meant[0];
  const inOrder = Object.keys(keys).filter((key) => words.includes(key));
  report(
    [...path, inOrder[1]!],
    "either-or",
    `expected one fault, found ${inOrder.join(" and ")}; write a separate item for each`,
    "key",
  );
  return undefined;
}

// Each occurrence is part of the plan, which is generated, run, shrunk and printed.
const maxOccurrences = 1_000;

/** Compiles the items for this cluster. `explicit`: every time must be exact, as nothing is generated. */
export function compileItems(
  items: readonly ReadItem[],
  world: World,
  cluster: Cluster,
  withinUs: number,
  explicit: boolean,
  report: Report,
  lineOf: (path: Path) => number,
): readonly FaultItem[] {
  const unnamed = new Map<string, number>();
  const first = new Map<string, number>();
  let enumerating: number | undefined;
  return items.map((read) => {
    const { path, fault, item, name } = read;
    const number = (unnamed.get(fault.word) ?? 0) + 1;
    if (name === undefined) unnamed.set(fault.word, number);
    const id = name ?? `${fault.word}-${number}`;
    const line = lineOf(path);
    const before = first.get(id);
    if (before !== undefined) {
      const where = [...path, ...(name === undefined ? [] : ["name"])];
      report(where, "named-twice", `the fault on line ${before} is also named "${id}"; give this one another name`);
    }
    first.set(id, line);
    if (name?.includes(".") && !explicit) {
      report(
        [...path, "name"],
        "explicit",
        `expected a name without a dot, found "${name}"; only explicit scenarios use dots, to number the occurrences of a fault`,
      );
    }
    const reason = refusalOf(read, world, cluster);
    if (reason !== undefined) report([...path, fault.word], "does-not-go-together", reason, "key");
    else
      for (const problem of fault.check(item, cluster))
        report([...path, ...problem.path], problem.code ?? "fault-item", problem.message);
    const times = compileTimes(read, cluster, withinUs, explicit, report);
    const awaited = "moment" in times.when ? times.when.moment.what : "enumerate" in times.when ? "effect" : undefined;
    if (awaited !== undefined && world.moments?.includes(awaited) === false) {
      const sentence = `a fault cannot wait for the moment "${awaited}" of a real process; write a time with "at", or wait for ${world.moments.join(" or ")}`;
      report([...path, fault.word], "does-not-go-together", sentence, "key");
    }
    if ("enumerate" in times.when) {
      if (enumerating !== undefined) {
        report(
          [...path, times.when.enumerate.place],
          "either-or",
          `the fault on line ${enumerating} already uses "${everyEffect}"; only one fault can`,
          "key",
        );
      }
      enumerating ??= line;
    }
    const exact = explicit || "moment" in times.when || "enumerate" in times.when;
    return {
      id,
      fault: fault.word,
      item: (exact ? fault.exact?.(item) : undefined) ?? item,
      line,
      ...times,
      ...(read.isOptional && { isOptional: true }),
    };
  });
}

/** Why the item cannot be used on this system. Undefined if it can. */
function refusalOf(read: ReadItem, world: World, cluster: Cluster): string | undefined {
  const { word, traits } = read.fault;
  const named = [(read.item as Keys)[word]].flat();
  const stub = Object.keys(cluster.stubs ?? {}).find((node) => named.includes(node));
  if (stub !== undefined && traits?.stopsNode !== undefined)
    return `${stub} is a stub with \`effects\`, which must not forget them, and so never stops; write bad-response or partition`;
  return rolesOf(read, cluster)
    .map((role) => world.refuses(word, role))
    .find((one) => one !== undefined);
}

/** The roles that an item may strike: all, unless its target names some servers. */
function rolesOf({ fault, item }: ReadItem, cluster: Cluster): readonly string[] {
  const written = (item as Keys)[fault.word];
  const choice = target.safeParse(written).success ? parseTarget(written as Target, cluster) : undefined;
  const pool = typeof choice === "object" && "pool" in choice ? choice.pool : [];
  const named = cluster.servers.filter(({ id }) => pool.includes(id));
  return [...new Set((named.length > 0 ? named : cluster.servers).map(({ role }) => role))];
}

function compileTimes(
  read: ReadItem,
  cluster: Cluster,
  withinUs: number,
  explicit: boolean,
  report: Report,
): Pick<FaultItem, "when" | "for"> {
  const { path, fault } = read;
  const named = compileTrigger(read, cluster, explicit, report);
  const at = read.at === undefined ? defaultAt(fault, withinUs, explicit) : compileRange(read.at, [...path, "at"], report);
  const lasting = read.for === undefined ? undefined : compileRange(read.for, [...path, "for"], report);
  const rest = lasting === undefined ? {} : { for: lasting };
  if (explicit) {
    if (read.every !== undefined) {
      report(
        [...path, "every"],
        "explicit",
        'an explicit scenario cannot have random values; write one item for each occurrence, with its own "at"',
        "key",
      );
    }
    requireSingleValue(at, [...path, "at"], report);
    if (lasting !== undefined) requireSingleValue(lasting, [...path, "for"], report);
    return { when: named ?? { at }, ...rest };
  }
  // A node may be started again at once. Any other fault would have no effect.
  if (lasting?.minUs === 0 && fault.forFrom !== "effect")
    report([...path, "for"], "wrong-range", `expected a duration above 0, found ${read.for}`);
  if (named !== undefined) return { when: named, ...rest };
  if (read.every !== undefined) {
    const every = compileRange(read.every, [...path, "every"], report);
    const min = Math.max(1_000, Math.ceil(withinUs / maxOccurrences));
    if (every.minUs < min) {
      report(
        [...path, "every"],
        "fault-never",
        `gaps of ${formatUs(every.minUs)} are too short for a run of ${formatUs(withinUs)}; write at least ${formatUs(min)}`,
      );
    }
    return { when: { every }, ...(lasting === undefined ? durationUntilNext(fault, every) : rest) };
  }
  if (lasting === undefined && fault.usualForUs === undefined && at.maxUs >= withinUs) {
    const longer = fault.lasts === "for" ? ', or add "for" with its duration' : "";
    const end = `${formatUs(withinUs)}, when the clients finish and all faults end`;
    report([...path, "at"], "fault-never", `${read.at} is too late: it must be before ${end}; write an earlier time${longer}`);
  }
  return { when: { at }, ...rest };
}

/**
 * What is repeated ends before it happens again: if it lasted until the heal, as a single one does, only the first would have an effect.
 * Faults with a length of their own keep it.
 */
function durationUntilNext({ lasts, usualForUs, traits }: Fault, every: RangeUs): Pick<FaultItem, "for"> {
  if (lasts === "moment" || usualForUs !== undefined || traits?.stopsNode === "repeatedly") return {};
  return { for: { minUs: Math.max(1, Math.floor(every.minUs / 10)), maxUs: Math.max(1, every.minUs) } };
}

/** Without a time of its own, what lasts begins at once. What is soon over happens at any time, as at the start it would hardly matter. */
function defaultAt(fault: Fault, withinUs: number, explicit: boolean): RangeUs {
  const soonOver = fault.lasts === "moment" || fault.usualForUs !== undefined;
  return { minUs: 0, maxUs: soonOver && !explicit ? Math.max(0, withinUs - 1) : 0 };
}

/** The moment that an item waits for, if it does. */
function compileTrigger(read: ReadItem, cluster: Cluster, explicit: boolean, report: Report): When | undefined {
  const place = places.find((word) => read[word] !== undefined);
  if (place === undefined) return undefined;
  const written = read[place]!;
  const path = [...read.path, place];
  if (written !== everyEffect) return { moment: compileMoment(place, written, path, cluster, explicit, report) };
  if (explicit)
    report(
      path,
      "explicit",
      "an explicit scenario cannot have random values; write which effect it is, such as { effect: any, nth: 3 }",
    );
  return { enumerate: { place: place === "before" ? "before" : "after" } };
}

/** Reports a range in an explicit scenario. */
function requireSingleValue({ minUs, maxUs }: RangeUs, path: Path, report: Report): void {
  if (minUs !== maxUs)
    report(path, "explicit", `an explicit scenario cannot have random values; write one duration such as ${formatUs(minUs)}`);
}
