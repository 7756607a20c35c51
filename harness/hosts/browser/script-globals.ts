/** The global names that the classic scripts of one page or worker have declared. */

import type { DeclarationKind } from "./workers/declarations.ts";

/** Reads and writes a variable of a script. */
export interface Accessor {
  get(): unknown;
  set(value: unknown): void;
}

export class ScriptGlobals {
  /** Has an accessor for each lexical name. */
  readonly lexical: object = Object.create(null);
  /** The names of `var` statements and of functions. They are properties of the global object. */
  readonly properties = new Set<string>();

  /**
   * Call it before a script runs. `reserved`: the globals that no script can redeclare.
   * @throws SyntaxError, as a browser does, if two declarations of a name conflict
   */
  check(kinds: ReadonlyMap<string, DeclarationKind>, reserved: readonly string[]): void {
    for (const [name, kind] of kinds)
      if (
        name in this.lexical ||
        (kind === "lexical" && this.properties.has(name)) ||
        (kind !== "var" && reserved.includes(name))
      )
        throw new SyntaxError(`Identifier '${name}' has already been declared`);
  }

  /** An object with the properties of `global`, and with the lexical names, which hide them. `has` decides which names it admits to having. */
  over(global: object, has?: (name: string) => boolean): object {
    const holderOf = (name: PropertyKey): object => (name in this.lexical ? this.lexical : global);
    return new Proxy(global, {
      has: (_, name) => name in this.lexical || (typeof name === "string" && has?.(name) === true),
      get: (_, name) => Reflect.get(holderOf(name), name),
      set: (_, name, value) => Reflect.set(holderOf(name), name, value),
    });
  }

  /** Makes a script's variable global. Returns the object that has its accessor. */
  declare(global: object, name: string, kind: DeclarationKind, accessor: Accessor): object {
    if (kind !== "lexical") this.properties.add(name);
    return Object.defineProperty(kind === "lexical" ? this.lexical : global, name, {
      ...accessor,
      configurable: true,
      enumerable: true,
    });
  }
}
