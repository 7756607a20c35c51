/**
 * Corrects the properties whose names come from the page's HTML: the controls of a form, and the keys of `dataset`.
 *
 * The library implements both with proxies that it does not expose. So it gets a `Proxy` class of its own, which changes their traps.
 */

import { getCallSites } from "node:util";

type Traps = Required<ProxyHandler<object>>;

/** No key of `dataset` has this, because it stands for a capital letter in the attribute's name. */
const hyphenated = /-[a-z]/;

/** The library takes `itemID` and `item-id` for `itemId`. It leaves a key without capital letters as it is. */
function datasetTraps(traps: Traps): ProxyHandler<object> {
  const convert =
    (trap: (...args: never[]) => unknown, onHyphen: (key: string) => unknown) =>
    (target: object, key: PropertyKey, ...rest: unknown[]): never => {
      if (typeof key === "string" && hyphenated.test(key)) return onHyphen(key) as never;
      const name = String(key).replace(/[A-Z]/g, (letter) => `-${letter.toLowerCase()}`);
      return Reflect.apply(trap, traps, [target, name, ...rest]) as never;
    };
  const reject = (key: string): never => {
    throw new DOMException(`'${key}' is not a valid property name of 'DOMStringMap'.`, "SyntaxError");
  };
  const [get, has] = [convert(traps.get, () => undefined), convert(traps.has, () => false)];
  return {
    ...traps,
    // The library leaves out the inherited members, such as `hasOwnProperty`.
    get: (target, key): unknown => get(target, key) ?? Reflect.get(target, key),
    has: (target, key) => has(target, key) || key in target,
    // The library has none for an empty value.
    getOwnPropertyDescriptor: (target, key) =>
      has(target, key) ? { value: get(target, key), writable: true, enumerable: true, configurable: true } : undefined,
    deleteProperty: convert(traps.deleteProperty, () => true),
    set: convert(traps.set, reject),
    defineProperty: convert(traps.defineProperty, reject),
  };
}

/**
 * A control hides the form's member of the same name, as in `form.title.value`. The library itself must still see the member.
 * Members with a capital letter, such as `parentNode`, are read too often to look for a control each time.
 */
function formTraps(traps: Traps, controlKey: symbol, libraryFile: string): ProxyHandler<object> {
  return {
    ...traps,
    get(form, name, receiver): unknown {
      const mayHide = typeof name === "string" && /^[a-z]+$/.test(name) && name in form;
      const control: unknown =
        mayHide && getCallSites(2)[1]?.scriptName !== libraryFile ? Reflect.get(form, controlKey).call(form, name) : null;
      return control ?? traps.get(form, name, receiver);
    },
  };
}

/** `libraryFile`: the library's name in stack traces. */
export function createProxyClass(libraryFile: string): unknown {
  return function LibraryProxy(target: object, traps: Traps): object {
    const { name } = target.constructor ?? Object;
    if (name.includes("DOMStringMap")) return new Proxy(target, datasetTraps(traps));
    if (!name.includes("HTMLFormElement")) return new Proxy(target, traps);
    return new Proxy(target, formTraps(traps, keyNamed(target, "getFormControlNamedItem"), libraryFile));
  };
}

/** Finds the key of one of the library's internal members. */
const keyNamed = (object: object, name: string): symbol =>
  Object.getOwnPropertySymbols(object).find(({ description }) => description === name) ??
  keyNamed(Object.getPrototypeOf(object) as object, name);
