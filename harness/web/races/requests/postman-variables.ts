/** Resolves the variables of a Postman collection, in the order in which its requests run. */

import { assignmentsOf } from "./postman-scripts.ts";

/** A request cannot be built. The message is the reason, such as "a file upload is not supported". */
export class UnsupportedRequest extends Error {}

/** Stands for a response field that a script stores, until it is replaced by a reference to that field. */
export const placeholderPattern = /postman-variable-\d+-end/g;

const variablePattern = /\{\{([^{}]+)\}\}/g;
/** Postman's limit for variables whose values contain variables. */
const maxPasses = 19;
const maxSubstitutions = 50_000;
const maxExpansionLength = 16_000_000;

type Generators = readonly (readonly [name: RegExp, generate: (n: number) => string])[];

const uuid = (n: number): string => `00000000-0000-4000-8000-${String(n).padStart(12, "0")}`;

/** Every run sends the same values, so that requests collide. The first pattern that matches the variable's name applies. */
const generators: Generators = [
  [/guid|uuid/i, uuid],
  [/^\$timestamp$/, () => "1800000000"],
  [/isoTimestamp|(?<!up)date/i, () => "2027-01-15T08:00:00.000Z"],
  [/Int$|Price$/, String],
  [/Boolean$/, () => "true"],
  [/e-?mail$/i, (n) => `user${n}@example.com`],
  [/password$/i, () => "Correct-horse-7"],
  [/url$/i, () => "https://example.com/"],
  [/(?:^|[_-])(?:id|ID)$|[a-z]I[dD]$/, () => "1"],
  [/^/, (n) => `word${n}`],
];

export class Variables {
  /** The variables that were used without a value, and got a generated one. */
  readonly generated = new Set<string>();
  /** An error is the reason why the value cannot be known. */
  private readonly values = new Map<string, string | UnsupportedRequest>();
  private count = 0;

  define(name: string, value: string): void {
    this.values.set(name, value);
  }

  /** Whether the variable is neither undefined nor empty. */
  has(name: string): boolean {
    return Boolean(this.values.get(name));
  }

  /** Defines a variable that has no value yet, and records it as generated. */
  defineDefault(name: string, value: string): void {
    if (this.values.has(name) || name.startsWith("$")) return;
    this.generated.add(name);
    this.define(name, value);
  }

  /** A value that a pre-request script computes is usually a unique name, so a generated one replaces it. */
  applyPreRequestScripts(scripts: readonly string[]): void {
    for (const { name, constant } of scripts.flatMap(assignmentsOf))
      if (constant === undefined) this.values.delete(name);
      else this.define(name, constant);
  }

  /** Returns a response body with a placeholder in each field that the scripts store. */
  applyTestScripts(scripts: readonly string[]): unknown {
    const root: { body?: unknown } = {};
    for (const { name, constant, path } of scripts.flatMap(assignmentsOf)) {
      if (constant !== undefined) this.define(name, constant);
      else if (path === undefined || path.length > 5 || !path.every(isLinkable))
        this.values.set(name, new UnsupportedRequest(`a script computes {{${name}}}, and scripts are not run`));
      else {
        let [parent, field] = [root as Record<string, unknown>, "body"];
        for (const step of path) {
          if (typeof parent[field] !== "object") parent[field] = /^\d+$/.test(step) ? [] : {};
          [parent, field] = [parent[field] as Record<string, unknown>, step];
        }
        parent[field] ??= `postman-variable-${++this.count}-end`;
        this.define(name, String(parent[field]));
      }
    }
    return root.body ?? {};
  }

  /** @throws UnsupportedRequest */
  resolve(template: unknown): string {
    let text = String(template ?? "");
    let [substitutions, expansionLength] = [0, 0];
    for (let pass = 0; ; pass++) {
      const [unresolved] = text.match(variablePattern) ?? [];
      if (unresolved === undefined) return text;
      text = text.replace(variablePattern, (_, name: string) => {
        const value = this.valueOf(name);
        expansionLength += value.length;
        if (pass === maxPasses || ++substitutions > maxSubstitutions || expansionLength > maxExpansionLength)
          throw new UnsupportedRequest(`the value of ${unresolved} contains itself or is too long`);
        return value;
      });
    }
  }

  private valueOf(name: string): string {
    const value = this.values.get(name);
    if (value instanceof UnsupportedRequest) throw value;
    if (value !== undefined) return value;
    const generated = generators.find(([pattern]) => pattern.test(name))![1](++this.count);
    this.defineDefault(name, generated);
    return generated;
  }
}

/** References reach the first four items of a list, and fields with plain names. */
const isLinkable = (step: string): boolean => /^[\w-]+$/.test(step) && !(step in Object.prototype) && !(Number(step) > 3);
