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
  /** By each other name: the variables that stand for it. A function that several scripts declare has one in each. */
  private readonly variables = new Map<string, Accessor[]>();

  /** Call it before a script runs. @throws SyntaxError, as a browser does, if two declarations of a name conflict */
  check(kinds: ReadonlyMap<string, DeclarationKind>): void {
    for (const [name, kind] of kinds)
      if (name in this.lexical || (kind === "lexical" && this.variables.has(name)))
        throw new SyntaxError(`Identifier '${name}' has already been declared`);
  }

  /** Makes a script's variable global. Returns the object that has its accessor. */
  declare(global: object, name: string, kind: DeclarationKind, own: Accessor): object {
    if (kind === "lexical") return Object.defineProperty(this.lexical, name, own);
    const all = this.variables.getOrInsert(name, []);
    const set = (value: unknown): void => {
      for (const variable of all) variable.set(value);
    };
    set(own.get());
    all.push(own);
    return Object.defineProperty(global, name, { get: own.get, set, configurable: true, enumerable: true });
  }
}
