/**
 * Undoes changes to objects that all simulated processes share: JavaScript's built-in classes, and modules that are not
 * simulated. This happens after each run, so that runs are independent.
 */

import { notice } from "./diagnostics/notices.ts";
import { lineOfAssignment } from "./places.ts";

interface Snapshot {
  readonly name: string;
  readonly properties: ReadonlyMap<PropertyKey, PropertyDescriptor>;
}

const snapshots = new Map<object, Snapshot>();
let cleanUps: (() => void)[] = [];

/** Takes a snapshot of a shared object before the run's programs get it. */
export function watchShared<T>(name: string, shared: T): T {
  const object = Object(shared) as object;
  if (!snapshots.has(object)) {
    const properties = new Map(Reflect.ownKeys(object).map((key) => [key, Object.getOwnPropertyDescriptor(object, key)!]));
    snapshots.set(object, { name, properties });
  }
  return shared;
}

export function watchLanguage(): void {
  watchShared("the global object", globalThis);
  watchShared("JSON", JSON);
  for (const type of [Object, Function, Array, String, Number, BigInt, Symbol, Error, Promise, Map, Set, RegExp, Buffer]) {
    watchShared(type.name, type);
    watchShared(`${type.name}.prototype`, type.prototype);
  }
}

/** Registers a clean-up for something of a process that Node would retain, such as a subscription. */
export function afterRun(cleanUp: () => void): void {
  cleanUps.push(cleanUp);
}

/** `warns`: whether to warn about leftovers that hold state. */
export function removeLeftovers(warns: boolean): void {
  for (const cleanUp of cleanUps) cleanUp();
  cleanUps = [];
  for (const [object, { name, properties }] of snapshots) {
    for (const key of Reflect.ownKeys(object)) {
      const [before, now] = [properties.get(key), Object.getOwnPropertyDescriptor(object, key)!];
      if (before === undefined) {
        // Node adds to the global object as it loads its own parts, and needs that later.
        if (object === globalThis && typeof key === "symbol") continue;
        Reflect.deleteProperty(object, key);
        if (warns) reportState(name, key, now.value);
      } else if ("value" in before && !Object.is(before.value, now.value)) Reflect.defineProperty(object, key, before);
    }
  }
  snapshots.clear();
}

/** By warning. The search for a line is too slow to repeat in each run. */
const assignments = new Map<string, ReturnType<typeof lineOfAssignment>>();

/** A function or a symbol is a polyfill. Data is state, which a real process would have to itself. */
function reportState(holder: string, key: string | symbol, value: unknown): void {
  if (value === undefined || typeof value === "function" || typeof value === "symbol") return;
  const name = typeof key === "string" ? key : (key.description ?? "");
  const sentence = `"${name}" is kept in ${holder}, which all simulated processes of a run share, so it survives a kill; keep it in a module-level variable, or in globalThis`;
  if (!assignments.has(sentence)) assignments.set(sentence, lineOfAssignment(key));
  const line = assignments.get(sentence);
  // What a package keeps there is a polyfill or its own bookkeeping, and the user could not move it anyway.
  if (line?.isPackage !== true) notice("possible-cause", sentence, line?.text);
}
