/**
 * The objects and classes that a page sees.
 *
 * Libraries patch the prototypes of IndexedDB and inspect its objects. So each tab gets classes of its own, built from the table in
 * interfaces.ts, and their instances are empty objects. Each stands for an *implementation*, a `Bound` that the page cannot reach.
 * For example, `store.put(1, "a")` checks its receiver and the number of its arguments, calls `put` on the implementation, and
 * returns the page's object for the request that this returns.
 */

import { inspect } from "node:util";
import { hiddenField } from "../hidden-field.ts";
import { toText } from "./idl.ts";
import { type InterfaceName, interfaces, type Members } from "./interfaces.ts";

type Call = (this: unknown, ...args: unknown[]) => unknown;

/** The classes of one tab. */
export type Classes = Readonly<Record<InterfaceName, { readonly prototype: object }>>;

const implementations = hiddenField<Bound>();

/** An implementation. It has the members of its interface under the same names. */
export class Bound {
  readonly kind: InterfaceName;
  readonly object: object;

  constructor(classes: Classes, kind: InterfaceName) {
    this.kind = kind;
    this.object = Object.create(classes[kind].prototype) as object;
    implementations.set(this.object, this);
  }
}

export function implementationOf(value: unknown): Bound | undefined {
  return implementations.get(value);
}

const forPage = (value: unknown): unknown => (value instanceof Bound ? value.object : value);

/** A function with the name and `length` that Web IDL demands. */
export function method(name: string, required: number, run: Call): Call {
  const { [name]: call } = {
    [name](this: unknown, ...args: unknown[]): unknown {
      if (args.length < required)
        throw new TypeError(`Failed to execute '${name}': ${required} argument(s) required, but only ${args.length} present.`);
      return forPage(run.apply(this, args));
    },
  };
  // The length is 0 already, and redefining it is slow.
  return required === 0 ? call! : Object.defineProperty(call!, "length", { value: required });
}

const targetMethods = { addEventListener: 2, removeEventListener: 2, dispatchEvent: 1 };

function makeClass(name: string, members: Members, parent: { readonly prototype: object } | undefined): { prototype: object } {
  function type(): never {
    throw new TypeError("Illegal constructor");
  }
  const prototype = Object.create(parent?.prototype ?? Object.prototype, {
    constructor: { value: type, writable: true, configurable: true },
    [Symbol.toStringTag]: { value: name, configurable: true },
    // That of Node's EventTarget refuses an object that its constructor has not made.
    [inspect.custom]: { value: undefined, writable: true, configurable: true },
  }) as Record<string, unknown>;
  Object.defineProperties(type, { name: { value: name }, prototype: { value: prototype, writable: false } });
  if (parent !== undefined) Object.setPrototypeOf(type, parent);

  const self = (object: unknown): Record<string, Call> => {
    const found = implementationOf(object);
    if (found === undefined || (found.kind !== name && (interfaces[found.kind] as Members).parent !== name))
      throw new TypeError("Illegal invocation");
    return found as unknown as Record<string, Call>;
  };
  const accessor = (key: string, get: Call, set?: Call): void => {
    const descriptor: PropertyDescriptor = { get: method(`get ${key}`, 0, get), enumerable: true, configurable: true };
    if (set !== undefined) descriptor.set = method(`set ${key}`, 1, set);
    Object.defineProperty(prototype, key, descriptor);
  };
  for (const key of [...(members.attributes ?? []), ...(members.settable ?? [])]) {
    function get(this: unknown): unknown {
      return self(this)[key];
    }
    function set(this: unknown, value: unknown): void {
      Reflect.set(self(this), key, value);
    }
    accessor(key, get, members.settable?.includes(key) ? set : undefined);
  }
  for (const event of members.events ?? []) {
    function get(this: unknown): unknown {
      return self(this)["getHandler"]!(event);
    }
    function set(this: unknown, handler: unknown): void {
      self(this)["setHandler"]!(event, handler);
    }
    accessor(`on${event}`, get, set);
  }
  for (const [key, required] of Object.entries({ ...members.methods, ...(parent === EventTarget && targetMethods) })) {
    prototype[key] = method(key, required, function (...args) {
      return self(this)[key]!(...args);
    });
  }
  return type;
}

export function makeClasses(): Classes {
  const classes: Record<string, { readonly prototype: object }> = {};
  for (const [name, members] of Object.entries<Members>(interfaces))
    classes[name] = makeClass(name, members, members.parent === "EventTarget" ? EventTarget : classes[members.parent ?? ""]);
  const iterator = { value: Array.prototype.values, writable: true, configurable: true };
  Object.defineProperty(classes["DOMStringList"]!.prototype, Symbol.iterator, iterator);
  return classes as Classes;
}

/** A DOMStringList of names, which it sorts. */
export class NameList extends Bound {
  private readonly names: readonly string[];

  constructor(classes: Classes, names: Iterable<string>) {
    super(classes, "DOMStringList");
    this.names = [...names].sort();
    for (const [i, value] of this.names.entries()) Object.defineProperty(this.object, i, { value, enumerable: true });
  }

  get length(): number {
    return this.names.length;
  }
  item(index: unknown): string | null {
    return this.names[(index as number) >>> 0] ?? null;
  }
  contains(name: unknown): boolean {
    return this.names.includes(toText(name));
  }
}
