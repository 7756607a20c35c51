/** The globals and the exports of Node.js that a simulated process does not have. See lacking.ts. */

import { createRequire } from "node:module";
import { type AbsentApi, prototypeWithAbsent } from "../lacking.ts";

const storage = ["getItem", "setItem", "removeItem", "clear", "key"];
const ofNavigator = ["hardwareConcurrency", "language", "languages", "locks", "platform", "userAgent"];

const global = (name: string, instead: string, members: readonly string[] = []): AbsentApi => ({
  name,
  sentence: `the global ${name} is not simulated; ${instead}`,
  members,
});

/** They are absent on every version of Node, so that a feature test gives the same run on each. */
export const absentGlobals: readonly AbsentApi[] = [
  global("navigator", "use node:os and process, or assign your own object to globalThis.navigator", ofNavigator),
  global("Navigator", "use node:os and process"),
  global("EventSource", "use fetch, or the package eventsource"),
  global("localStorage", "use node:fs, or assign your own object to globalThis.localStorage", storage),
  global("sessionStorage", "use a Map, or assign your own object to globalThis.sessionStorage", storage),
  global("Storage", "use node:fs"),
];

/** Those that the running Node has. Using another one is the program's own error, as it fails outside the simulation too. */
export const globalsOfThisNode: ReadonlySet<string> = new Set(
  absentGlobals.map(({ name }) => name).filter((name) => name in globalThis),
);

const nodeRequire = createRequire(import.meta.url);

function realOf(label: string): object {
  const [module, member] = label.split(".");
  const exports = nodeRequire(`node:${module}`) as Record<string, object>;
  return member === undefined ? exports : exports[member]!;
}

/** These outlive the runs, so they must not refer to a simulated process. */
const prototypes = new Map<string, object>();

/**
 * Makes the functions that the real object has and `imitation` lacks absent APIs, which covers those that a later Node adds. `label`: a
 * module of Node or one of its members, such as "crypto.subtle". The real module is loaded only when a property is missed.
 */
export function withAbsentRest<T extends object>(label: string, imitation: T): T {
  let prototype = prototypes.get(label);
  if (prototype === undefined) {
    const known = new Map<string, AbsentApi | undefined>();
    const make = (name: string): AbsentApi | undefined =>
      typeof Reflect.get(realOf(label), name) === "function"
        ? { name, sentence: `${label}.${name} is not simulated; leave the call out in the test, or run with --live` }
        : undefined;
    const find = (name: string) => (known.has(name) ? known : known.set(name, make(name))).get(name);
    prototype = prototypeWithAbsent(Object.getPrototypeOf(imitation) as object, find);
    prototypes.set(label, prototype);
  }
  return Object.setPrototypeOf(imitation, prototype) as T;
}
