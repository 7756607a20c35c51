/** Finds secret values in text, also where they are escaped or cut, and replaces them with their names. */

/** Values by name, as in a .env file. */
export type Variables = Readonly<Record<string, string>>;

export interface Mask {
  (text: string): string;
  /**
   * For text that only people read: it keeps the values that are public names. What baselines and scenarios store, such as the cause of an exit
   * and the name of a step, needs the mask itself.
   */
  readonly forReaders?: Mask;
}

/** The form of a mask that keeps public names, if it has one. */
export const forReaders = (mask: Mask): Mask => mask.forReaders ?? mask;

/** Shorter values, such as "true" or "3000", would be found in every text. */
const shortest = { usual: 8, ofSecret: 4 };
const namesSecret = /KEY|SECRET|PASS|TOKEN|AUTH|CREDENTIAL|PRIVATE|SALT|PWD?(?![a-z])|(?<![a-z])PIN(?![a-z])/i;
/** A text may be cut in the middle of a value, so a beginning or end of this length counts as the value. */
const shortestPart = 12;
/** An ellipsis is evidence of a cut, so a shorter beginning counts before one. */
const shortestBeforeEllipsis = 6;

const longestWhole = 4_000;
/** A longer secret is sought only in its usual encodings, because its pattern would be too large. */
const longestEscaped = 500;

/** Reports are full of such numbers. Masking "1234 events" would show a reader who knows the count what the password is. */
const isShortNumber = (text: string): boolean => text.length < shortest.usual && /^\d+$/.test(text);
/** Up to two words before a number: "AUTH app ", "password=", "-p". In RESP, a length is between them. */
const wordsBefore = /([\w-]*[a-z][\w-]*)(?:[^a-z]{1,16}([a-z][\w-]*))?[^a-z]{0,16}$/i;

/** Whether the number at this place stands alone, in quotes, in a URL, or after the name of a secret. */
function isUsedAsSecret(text: string, at: number, length: number): boolean {
  const [before, after] = [text.slice(Math.max(0, at - 80), at).replace(/\\+(?:[nrt]|u00\w\w)/g, "\n"), text.slice(at + length)];
  if (/\d$/.test(before) || /^\d/.test(after)) return false;
  if (text.length === length || after.startsWith("@") || (/["'\0]$/.test(before) && /^\\*["'\0]/.test(after))) return true;
  if (/\s-[ap]\s?$/.test(before)) return true;
  // These are also ordinary words of a report.
  const words = wordsBefore.exec(before.replace(/\b(?:keys?|tokens?|pass(?:e[ds]|ing)?) /g, "- "))?.slice(1) ?? [];
  return words.some((word) => word !== undefined && namesSecret.test(word));
}

const inRegExp = (text: string): string => text.replace(/[\\^$.*+?()[\]{}|]/g, "\\$&");
const inJson = (text: string): string => JSON.stringify(text).slice(1, -1);

/** The characters of base64 that depend on this text alone, if `offset` bytes precede it. Too few would match by chance, and give the text itself. */
function inBase64(text: string, offset: number): string {
  const bytes = Buffer.concat([Buffer.alloc(offset), Buffer.from(text)]);
  const own = bytes.toString("base64").slice(Math.ceil((offset * 4) / 3), Math.floor((bytes.length * 4) / 3));
  return own.length >= shortest.usual ? own : text;
}

const encodings: Readonly<Record<string, (text: string) => string>> = {
  "": (text) => text,
  ":json": inJson,
  ":json-twice": (text) => inJson(inJson(text)),
  ":url": encodeURIComponent,
  ":form": (text) => new URLSearchParams({ "": text }).toString().slice(1),
  ":bytes": (text) => Buffer.from(text).toString("latin1"),
  ":uri": encodeURI,
  ":base64": (text) => inBase64(text, 0),
  ":base64-1": (text) => inBase64(text, 1),
  ":base64-2": (text) => inBase64(text, 2),
};

const namedEntities: Readonly<Record<string, string>> = { "&": "amp", "<": "lt", ">": "gt", '"': "quot", "'": "apos" };

/** Libraries escape different characters, by name or by number, and some JSON encoders escape the same ones. So each has its alternatives. */
function escapedPattern(secret: string): RegExp | undefined {
  if (/^\w*$/.test(secret)) return undefined;
  const source = secret.replace(/\W/gu, (character) => {
    const code = character.codePointAt(0)!;
    const hex = code.toString(16).replace(/[a-f]/g, (digit) => `[${digit}${digit.toUpperCase()}]`);
    const name = namedEntities[character] ?? "[A-Za-z]{2,8}";
    return `(?:&(?:amp;)?(?:#0*${code}|#[xX]0*${hex}|${name});|\\\\+u0*${hex}|\\\\*${inRegExp(character)})`;
  });
  return new RegExp(source, "g");
}

/** A service may sign a token with its real key during a run. This matches one in its header, and a JSON Web Token anywhere. */
const issuedToken = /(?<=[Aa]uthorization"?: ?"?Bearer )[\w.~+/=|-]{8,}|\beyJ[\w-]{8,}\.eyJ[\w.-]*/g;

const reference = /\{\{secret:([^{}]+)\}\}/g;

/** One way in which a secret can be written. `id` is unique, and begins with `name`. */
interface Spelling {
  readonly name: string;
  readonly id: string;
}

/** The secrets among some variables. */
export class Secrets {
  private readonly spellings = new Map<string, Spelling>();
  private readonly texts = new Map<string, string>();
  /** Longest first. */
  private readonly ordered: readonly string[];
  private readonly pattern: RegExp;
  /** Each level of JSON within JSON adds backslashes, so these patterns accept any number of them. */
  private readonly escaped: readonly (readonly [pattern: RegExp, name: string])[];
  private readonly inMarkup: Secrets["escaped"];

  /**
   * `isPublic`: whether reports show a value anyway, such as the name of a node. `names`: further words that readers may see, unless a variable
   * has one as a credential.
   */
  constructor(files: readonly Variables[], isPublic: (value: string) => boolean = () => false, names: readonly string[] = []) {
    const counts = new Map<string, number>();
    for (const [name, value] of files.flatMap((file) => Object.entries(file))) {
      const count = (counts.get(name) ?? 0) + 1;
      counts.set(name, count);
      for (const [part, secret] of partsOf(name, value).flatMap(withPieces)) {
        for (const [suffix, encode] of Object.entries(encodings)) {
          const [text, id] = [encode(secret), `${name}${count > 1 ? `.${count}` : ""}${part}${suffix}`];
          this.texts.set(id, text);
          // A long value is found by its pieces, but released files refer to the whole.
          if (secret.length > longestWhole) continue;
          if (!isPublic(secret) && !this.spellings.has(text)) this.spellings.set(text, { name, id });
        }
      }
    }
    this.ordered = [...this.spellings.keys()].sort((a, b) => b.length - a.length);
    this.pattern = new RegExp(this.ordered.map(inRegExp).join("|") || "(?!)", "g");
    this.escaped = [...this.spellings]
      .filter(([, { id }]) => id.endsWith(":json"))
      .map(([text, { name }]) => [new RegExp(text.split(/\\+/).map(inRegExp).join("\\\\+"), "g"), name]);
    const plain = [...this.spellings].filter(([text, { id }]) => !id.includes(":") && text.length <= longestEscaped);
    this.inMarkup = plain.flatMap(([text, { name }]) => {
      const pattern = escapedPattern(text);
      return pattern === undefined ? [] : [[pattern, name] as const];
    });
    const shown = names.filter((name) => this.spellings.has(name) && !isCredential(name, files));
    if (shown.length > 0)
      Object.assign(this.mask, { forReaders: new Secrets(files, (value) => isPublic(value) || shown.includes(value)).mask });
  }

  get isEmpty(): boolean {
    return this.spellings.size === 0;
  }

  /** Writes `$NAME` in place of each secret. */
  readonly mask: Mask = (text) => {
    let masked = text
      .replace(/(?<=authorization"?: ?"?Basic )[\w+/=]+/gi, "***")
      .replace(this.pattern, (found, at: number, all: string) =>
        isShortNumber(found) && !isUsedAsSecret(all, at, found.length) ? found : `$${this.spellings.get(found)!.name}`,
      );
    for (const [pattern, name] of this.escaped) masked = masked.replace(pattern, () => `$${name}`);
    if (/&#?\w+;|\\[u/]/.test(masked))
      for (const [pattern, name] of this.inMarkup) masked = masked.replace(pattern, () => `$${name}`);
    if (masked.length < shortestBeforeEllipsis) return masked;
    for (const secret of this.ordered)
      if (!isShortNumber(secret)) masked = withoutParts(masked, secret, `$${this.spellings.get(secret)!.name}`);
    return masked.replace(issuedToken, "***");
  };

  /** Writes `{{secret:NAME}}` in place of each secret. Unlike `mask`, this can be undone. */
  readonly refer: Mask = (text) => text.replace(this.pattern, (found) => `{{secret:${this.spellings.get(found)!.id}}}`);

  /** Undoes `refer`. `onMissing` gets the name of a secret that no longer exists. */
  resolve(text: string, onMissing: (id: string) => never): string {
    return text.replace(reference, (_, id: string) => this.texts.get(id) ?? onMissing(id));
  }
}

/** Restores names that reports show anyway, such as those of pods, if a secret is only a part of them. The secret alone stays masked. */
export function withNames(masked: string, names: readonly string[], mask: Mask): string {
  let text = masked;
  for (const name of names) {
    const garbled = mask(name);
    if (garbled === name || /^\$\w+$/.test(garbled)) continue;
    text = text.replace(new RegExp(`(?<!\\w)${inRegExp(garbled)}(?!\\w)`, "g"), () => name);
  }
  return text;
}

/** Whether a variable that is named like a secret has this value, or a URL has it as its password. */
function isCredential(text: string, files: readonly Variables[]): boolean {
  return files
    .flatMap((file) => Object.entries(file))
    .some(([name, value]) => partsOf(name, value).some(([part, one]) => one === text && (part !== "" || namesSecret.test(name))));
}

/** Whether these settings may use a word as a credential: after the name of a secret or an option such as -p, also behind a user, or in a URL. */
export function isGivenAsCredential(word: string, settings: string): boolean {
  const introduces = new RegExp(
    `(?:(?:${namesSecret.source})[\\w-]*\\W|\\W-[apu]|--user|identified by)\\W{0,8}(?:[\\w.-]+[:/])?$`,
    "i",
  );
  return [...settings.matchAll(new RegExp(`${inRegExp(word)}(?!\\w)`, "g"))].some(({ index }) => {
    const before = settings.slice(Math.max(0, index - 80), index);
    return introduces.test(before) || (before.endsWith(":") && settings[index + word.length] === "@");
  });
}

/** A regular expression cannot hold a text of any length. The last piece takes the rest, so that none is short. */
function withPieces([part, secret]: readonly [string, string]): (readonly [string, string])[] {
  if (secret.length <= longestWhole) return [[part, secret]];
  const pieces = [...secret.matchAll(/.{1,1999}$|.{1000}/gsu)].map(([piece], i) => [`${part}.piece${i + 1}`, piece] as const);
  return [[part, secret], ...pieces];
}

/** The value itself, the password in a URL, and the lines of a PEM key, each with a suffix for its id. */
function partsOf(name: string, value: string): (readonly [string, string])[] {
  const password = /^[a-z][\w+.-]*:\/\/[^:/@]*:(.{4,})@/.exec(value)?.[1];
  // A user without a password is a key, as in the DSN of Sentry, unless it is as short as a name.
  const user = /^[a-z][\w+.-]*:\/\/([^:/@]{16,}):?@/.exec(value)?.[1];
  const lines = value.includes("\n") ? value.split("\n") : [];
  if (/^(?:true|false|none|null)$/i.test(value)) return [];
  // Drivers hold the password without its escapes.
  const decoded = new URLSearchParams(`p=${password?.replace(/[&+]/g, encodeURIComponent)}`).get("p")!;
  return [
    ...(password === undefined || decoded === password ? [] : [[".decoded-password", decoded] as const]),
    ...(value.length >= (namesSecret.test(name) ? shortest.ofSecret : shortest.usual) ? [["", value] as const] : []),
    ...(password === undefined ? [] : [[".password", password] as const]),
    ...(user === undefined ? [] : [[".user", user] as const]),
    ...lines.flatMap((line, i) => (line.length >= shortestPart ? [[`.line${i + 1}`, line] as const] : [])),
  ];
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
    const isCut = /^(?:…|\.\.\.)/.test(rest) || (length >= shortestPart && (rest === "" || length > secret.length * 0.75));
    if (isCut) result = result.slice(0, at) + name + rest;
  }
  if (secret.length <= shortestPart) return result;
  const end = result.indexOf(secret.slice(-shortestPart)) + shortestPart;
  return end >= shortestPart && secret.endsWith(result.slice(0, end)) ? name + result.slice(end) : result;
}
