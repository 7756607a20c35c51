/** Learns the cookies and tokens that a service issues from its HTTP messages, and hides them in any text. */

import { kindOfName } from "./credential-names.ts";
import { encodings } from "./encodings.ts";
import { looksGenerated } from "./ordinary-values.ts";

/** A shorter part of a value may be an ordinary word. */
const shortest = 12;
const longWord = new RegExp(`[\\w-]{${shortest},}`, "g");

/** In these encodings, a word is again a word. A client may store its session so. */
const wordEncodings = ["", ":base64", ":base64-1", ":base64-2", ":hex", ":hex-upper"];

const header = /^([\w-]+): *(.{12,})/gm;
const jsonField = /"([\w-]+)" *: *"([^"]{12,})"/g;

function credentialsOf(name: string, text: string): string[] {
  if (kindOfName(name) !== "credential") return [];
  if (!/cookie$/i.test(name)) return [text];
  const pairs = text.split(";", /^set-/i.test(name) ? 1 : undefined);
  return pairs.map((pair) => pair.slice(pair.indexOf("=") + 1));
}

/** Whether a text has a word that `IssuedSecrets` would hide, if a service had issued it. */
export const mayBeIssued = (text: string): boolean => text.match(longWord)?.some(looksGenerated) === true;

/** A service may issue a cookie with each response, which would be too many for `Secrets`. */
export class IssuedSecrets {
  /** The generated words of the values and their encodings, by their beginning. */
  private readonly words = new Map<string, Set<string>>();

  get isEmpty(): boolean {
    return this.words.size === 0;
  }

  /** `message`: a request or a response, or a part of one. */
  learn(message: string): void {
    const named = [...message.matchAll(header), ...message.matchAll(jsonField)];
    const values = named.flatMap(([, name, text]) => credentialsOf(name!, text!));
    // A service stores a value without the escapes of its cookie.
    for (const word of values.flatMap((value) => value.replace(/%[\da-f]{2}/gi, " ").match(longWord) ?? [])) {
      // A number, such as a fencing token, is data that a report needs.
      if (/^\d+$/.test(word)) continue;
      if (this.words.get(word.slice(0, shortest))?.has(word) === true || !looksGenerated(word)) continue;
      for (const spelling of wordEncodings.map((suffix) => encodings[suffix]!(word))) {
        const start = spelling.slice(0, shortest);
        this.words.set(start, (this.words.get(start) ?? new Set<string>()).add(spelling));
      }
    }
  }

  /** Writes *** in place of each of those words, also if it has a prefix or has been cut. */
  readonly mask = (text: string): string =>
    text.replace(longWord, (found) => {
      for (let at = 0; at + shortest <= found.length; at++) {
        const rest = found.slice(at);
        const candidates = [...(this.words.get(rest.slice(0, shortest)) ?? [])];
        const word = candidates.find((one) => rest.startsWith(one) || one.startsWith(rest));
        if (word !== undefined) return `${found.slice(0, at)}***${this.mask(rest.slice(word.length))}`;
      }
      return found;
    });
}
