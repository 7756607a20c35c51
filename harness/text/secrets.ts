/**
 * The one mask for secrets. It finds their values in text, also where they are escaped, encoded or cut, and writes `$NAME` in their place.
 *
 * A value is *secret* if it comes from an env file, or if `credentials.ts` finds it among other settings. A secret is *ordinary* if a report may
 * contain it for another reason: a short text, a common word, or the name of a node. An ordinary secret is masked only where it is used as a
 * credential. With PASSWORD=postgres, "postgres://postgres:postgres@db" becomes "postgres://postgres:$PASSWORD@db".
 *
 * The mask is applied at three points, because no mask can find a secret in a text that has been rewritten:
 * - inside a run, to a program's output before it is shortened or becomes a signature;
 * - to the values that leave a task, before they are formatted (`run/secrets.ts`);
 * - to the console and the reports, for what does not come from a run, such as a scenario's own settings (`project/output-mask.ts`).
 */

import { hash } from "node:crypto";
import { kindOfName, variableNameFor } from "./credential-names.ts";
import { keysInRoute, printedCredentialsIn, type Variables } from "./credentials.ts";
import { encodings } from "./encodings.ts";
import { hasOnlyCommonWords, isCommonWord, isPartOfName, isShort } from "./ordinary-values.ts";
import { ByteLists } from "./secret-bytes.ts";
import { credentialsInside, escapedPattern, longestWhole, partsOf, type SecretPart, shortestPart } from "./secret-spellings.ts";

export type { Variables };

export type Mask = (text: string) => string;

/** An ellipsis is evidence of a cut, so a beginning of this length counts as the value before one. */
const shortestBeforeEllipsis = 6;
/** A longer secret is sought only in its usual encodings, because its pattern would be too large. */
const longestEscaped = 500;

/** A service may sign a token with its real key during a run. This matches one in its header. */
const issuedToken = /(?<=[Aa]uthorization["']?: ?["']?(?:Bearer (?=[\w.~+/=|-]{8})|Basic ))[\w.~+/=|-]+/g;

/** The settings that the mask hides in this text, so that they can be masked elsewhere too. */
export function printedSettingsIn(text: string): Variables[] {
  return printedCredentialsIn(text).map(({ name, value }) => ({ [variableNameFor(name)]: value }));
}

/** Hides the tokens and keys that can be recognized without knowing them. A program may print them from a file that seedquake does not know. */
export function withoutTokens(text: string): string {
  const rest = text.replace(issuedToken, "***");
  let [masked, end] = ["", 0];
  for (const { value, at } of printedCredentialsIn(rest)) {
    masked += `${rest.slice(end, at)}***`;
    end = at + value.length;
  }
  return masked + rest.slice(end);
}

const reference = /\{\{secret:([^{}]+)\}\}/g;

/** One way in which a secret can be written. */
interface Spelling {
  readonly name: string;
  /** It is unique, and begins with `name`. */
  readonly id: string;
  /** For an ordinary secret: whether reports have it as a word, or only by chance. */
  readonly ordinary?: "word" | "short";
}

/**
 * The ids by which a file can refer to a variable. New references have the first. `position` counts the variables of this name, from 1.
 *
 * A password may change, and a run stays the same. A route with a key decides which code runs, so no other route may take its place when a list
 * is reordered. Its id has 16 bits of its hash, which are too few to reveal a generated key.
 */
function idsOf(name: string, value: string, position: number): string[] {
  const byPosition = position > 1 ? `${name}.${position}` : name;
  return keysInRoute(name, value).length > 0 ? [`${name}.route-${hash("sha256", value).slice(0, 4)}`, byPosition] : [byPosition];
}

export interface SecretsOptions {
  /** The names that reports show anyway, such as those of nodes and images. */
  readonly names?: readonly string[] | undefined;
  /** Whether it also hides the tokens that it does not know. Default: true, which applies only if there are secrets. */
  readonly hidesTokens?: boolean | "always";
}

/** The mask for some secret variables. */
export class Secrets {
  /** The credentials that no report can contain for another reason, so that they can be masked in any file without harming its syntax. */
  readonly distinctive: Variables[] = [];
  private readonly spellings = new Map<string, Spelling>();
  /** By id, also for the values that are not masked, to which a stored file may refer. */
  private readonly texts = new Map<string, string>();
  private readonly pattern: RegExp;
  /** The spellings whose beginnings and ends are masked too, longest first, and a quick test for any of those. */
  private readonly cuttable: readonly string[];
  private readonly edges: RegExp;
  private readonly escaped: { readonly pattern: RegExp; readonly name: string; readonly length: number }[] = [];
  private readonly byteLists = new ByteLists();
  private readonly hidesTokens: boolean | "always";

  constructor(files: readonly Variables[], { names = [], hidesTokens = true }: SecretsOptions = {}) {
    this.hidesTokens = hidesTokens;
    const counts = new Map<string, number>();
    const variables = files
      .flatMap((file) => Object.entries(file))
      .flatMap(([name, value]) => {
        const count = (counts.get(name) ?? 0) + 1;
        counts.set(name, count);
        return idsOf(name, value, count).map((id) => ({ name, value, id }));
      });
    // A credential inside a value may be a variable too, whose name says more.
    for (const split of [partsOf, credentialsInside])
      for (const { name, value, id } of variables)
        for (const part of split(name, value)) this.add(name, `${id}${part.suffix}`, part, names);
    this.escaped.sort((a, b) => b.length - a.length);
    const ordered = [...this.spellings.keys()].sort((a, b) => b.length - a.length);
    const anyOf = (texts: readonly string[]): string => [...new Set(texts)].map(RegExp.escape).join("|") || "(?!)";
    this.pattern = new RegExp(anyOf(ordered), "g");
    this.cuttable = ordered.filter((text) => this.spellings.get(text)!.ordinary === undefined);
    this.edges = new RegExp(
      anyOf(this.cuttable.flatMap((text) => [text.slice(0, shortestBeforeEllipsis), text.slice(-shortestPart)])),
    );
  }

  private add(name: string, id: string, { text: secret, isCredential }: SecretPart, names: readonly string[]): void {
    const encoded = Object.entries(encodings).map(([suffix, encode]) => [`${id}${suffix}`, encode(secret)] as const);
    for (const [fullId, text] of encoded) this.texts.set(fullId, text);
    const isPlaceholder = name.includes(secret);
    const isWord = isCommonWord(secret) || isPlaceholder || isPartOfName(secret, names);
    const known = this.spellings.get(secret);
    if (secret.length > longestWhole || (!isCredential && (isWord || hasOnlyCommonWords(secret)))) return;
    if (isWord || isShort(secret)) {
      this.spellings.set(secret, known ?? { name, id, ordinary: isWord ? "word" : "short" });
      return;
    }
    if (isCredential && !/^(?:\d+|[A-Z]?[a-z]{1,11}|[A-Z]{1,11})$/.test(secret)) this.distinctive.push({ [name]: secret });
    if (known !== undefined) return;
    for (const [fullId, text] of encoded) if (!this.spellings.has(text)) this.spellings.set(text, { name, id: fullId });
    this.byteLists.add(name, secret);
    const pattern = secret.length <= longestEscaped ? escapedPattern(secret) : undefined;
    if (pattern !== undefined) this.escaped.push({ pattern, name, length: secret.length });
  }

  get isEmpty(): boolean {
    return this.spellings.size === 0 && this.hidesTokens !== "always";
  }

  /** Writes `$NAME` in place of each secret. */
  readonly mask: Mask = (text) => {
    if (this.isEmpty) return text;
    const masked = this.byteLists.mask(this.maskFormatted(text));
    return this.hidesTokens ? withoutTokens(masked) : masked;
  };

  /** Like `mask`, but it leaves lists of numbers as they are, since those may be part of a file's syntax. */
  maskFormatted(text: string): string {
    if (this.isEmpty) return text;
    let masked = text;
    // These come first, since a part of an escaped secret may be another secret.
    if (/[&\\%+']/.test(text)) for (const { pattern, name } of this.escaped) masked = masked.replace(pattern, () => `$${name}`);
    masked = this.replace(masked, ({ name }) => `$${name}`);
    if (this.edges.test(masked))
      for (const secret of this.cuttable) masked = withoutParts(masked, secret, `$${this.spellings.get(secret)!.name}`);
    return masked;
  }

  /** Writes `{{secret:NAME}}` in place of each secret but a common word or a name. Unlike `mask`, this can be undone. */
  readonly refer: Mask = (text) =>
    this.replace(text, ({ id, ordinary }, found) => (ordinary === "word" ? found : `{{secret:${id}}}`));

  /** Undoes `refer`. `onMissing` gets the id of a secret that is not among these, and returns its value or throws. */
  resolve(text: string, onMissing: (id: string) => string): string {
    return text.replace(reference, (_, id: string) => this.texts.get(id) ?? onMissing(id));
  }

  /**
   * Masks a stored text by today's rule. An earlier release may have left a secret in it, or masked an ordinary word. `rewrite`: what has been done
   * to the whole text, such as the removal of its numbers.
   */
  remask(stored: string, rewrite: Mask = (text) => text): string {
    const variables = [...this.texts].filter(([id]) => /^\w+$/.test(id)).sort(([a], [b]) => b.length - a.length);
    const remasked = variables.reduce((text, [name, value]) => {
      const masked = this.mask(value);
      if (masked === value) return text.replaceAll(rewrite(`$${name}`), () => rewrite(value));
      // Little may be left of a value, and then it would match other text.
      return rewrite(value).length < shortestPart ? text : text.replaceAll(rewrite(value), () => rewrite(masked));
    }, stored);
    return this.mask(remasked);
  }

  private replace(text: string, replacement: (spelling: Spelling, found: string) => string): string {
    return text.replace(this.pattern, (found, at: number) => {
      const spelling = this.spellings.get(found)!;
      const { ordinary } = spelling;
      return ordinary === undefined || isUsedAsCredential(text, at, found.length, ordinary)
        ? replacement(spelling, found)
        : found;
    });
  }
}

/** The last two words of a text, as in "AUTH app " and "password=". In RESP, a length is between them. */
function lastWordsOf(text: string): string[] {
  const words = [...text.matchAll(/[\w-]+/g)].filter(([word]) => /[a-z]/i.test(word)).slice(-2);
  const isNear = (i: number): boolean => (words[i + 1]?.index ?? text.length) - words[i]!.index - words[i]![0].length <= 16;
  return words.flatMap(([word], i) => (isNear(i) && isNear(words.length - 1) ? word : []));
}

/**
 * Whether the value at this place is the password of a URL, or follows the name of a credential. A value that is only short also counts if it
 * stands alone or in quotes. Masking "1234 events" would show a reader who knows the count what the password is.
 */
function isUsedAsCredential(text: string, at: number, length: number, ordinary: Spelling["ordinary"]): boolean {
  const before = text.slice(Math.max(0, at - 80), at).replace(/\\+(?:[nrt]|u00\w\w)/g, "\n");
  const after = text.slice(at + length, at + length + 8);
  if (/^(?:\w|-\w)/.test(after)) return false;
  if (/\s-[ap]\s?$/.test(before) || (before.endsWith(":") && after.startsWith("@"))) return true;
  if (/[\w$/-]$/.test(before)) return false;
  if (ordinary === "short" && (text.length === length || (/["'\0]$/.test(before) && /^\\*["'\0]/.test(after)))) return true;
  // These are also ordinary words of a report.
  const plain = before.replace(/\b(?:keys?|tokens?|sessions?|signatures?|pass(?:e[ds]|ing)?) /g, "- ");
  // A word is more often the next one of a sentence, as in "password of postgres".
  const names = lastWordsOf(plain).slice(ordinary === "word" ? -1 : -2);
  return names.some((name) => kindOfName(name) === "credential");
}

/** Restores names that reports show anyway, such as those of pods, if a secret is only a part of them. The secret alone stays masked. */
export function withNames(masked: string, names: readonly string[], mask: Mask): string {
  let text = masked;
  for (const name of names) {
    const garbled = mask(name);
    if (garbled === name || /^\$\w+$/.test(garbled)) continue;
    text = text.replace(new RegExp(`(?<!\\w)${RegExp.escape(garbled)}(?!\\w)`, "g"), () => name);
  }
  return text;
}

/** Replaces a beginning of `secret` before an ellipsis or at the end of the text, most of it anywhere, and an end of it at the start of the text. */
function withoutParts(text: string, secret: string, name: string): string {
  const head = secret.slice(0, shortestBeforeEllipsis);
  let result = text;
  for (let at = result.indexOf(head); at >= 0; at = result.indexOf(head, at + 1)) {
    let length = head.length;
    while (length < secret.length && result[at + length] === secret[length]) length++;
    // The first dot of an ellipsis may have matched a dot in the secret.
    if (result.startsWith("...", at + length - 1)) length--;
    const rest = result.slice(at + length);
    const isCut = /^(?:…|~|\.\.\.)/.test(rest) || (length >= shortestPart && (rest === "" || length > secret.length * 0.75));
    // The name of a secret may begin as its value does.
    if (!isCut || (result[at - 1] === "$" && !secret.startsWith("$"))) continue;
    result = result.slice(0, at) + name + rest;
    at += name.length - 1;
  }
  if (secret.length <= shortestPart) return result;
  const end = result.indexOf(secret.slice(-shortestPart)) + shortestPart;
  return end >= shortestPart && secret.endsWith(result.slice(0, end)) ? name + result.slice(end) : result;
}
