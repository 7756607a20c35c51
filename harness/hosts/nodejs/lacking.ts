/**
 * APIs that the real platform has and the simulation lacks. Using one must never count as the program's own error.
 *
 * A function that exists only to say so calls `refuse` (builtins/refused.ts). But programs choose their code by feature tests, so some
 * APIs have to be absent: `typeof navigator` is "undefined", and `navigator.language` throws V8's own TypeError, for which there is no
 * hook. So each read of an absent API calls `readAbsent`, which looks at the program's text around that read. There are three kinds:
 *
 *   a test   typeof x, x?.y, x && x.y, if (x)    means nothing
 *   a use    x.y, x(), new x, extends x          is about to throw, and is recorded like a refused call
 *   a copy   const { x } = globalThis            counts once the process throws or prints a TypeError that fits the API
 */

import { type AppProcess, currentProcess } from "./app-process.ts";
import { endAfterRefusal, noteRefusal, RefusedError } from "./builtins/refused.ts";
import { textAroundRead } from "./places.ts";

export interface AbsentApi {
  /** The name of the global or the property. */
  readonly name: string;
  /** Names the API, and says what to do instead. */
  readonly sentence: string;
  /** The properties that it really has. An error about one of these of `undefined` is attributed to it. */
  readonly members?: readonly string[];
  /** See `RefusalOptions`. */
  readonly continues?: boolean;
  /** See `RefusalOptions`. */
  readonly observeProbe?: () => void;
}

export type ReadKind = "test" | "use" | "copy";

/** `before` and `after`: the text on each side of the name. */
export function kindOfRead(before: string, after: string): ReadKind {
  // A compiler turns the call of an imported function into (0, module.name)(...).
  const isCalled = /\(0,\s*[\w$]+\.$/.test(before) && /^\)\s*[(`]/.test(after);
  // `x?.y` and `x ?? y` do not begin like this, and `x.5` is no JavaScript.
  if (isCalled || /^\s*(?:\.(?!\.)|[[(`])/.test(after)) return "use";
  const outer = before.replace(/(?:[\w$]+\??\.)+$/, "");
  if (/\b(?:new|extends|instanceof)\s+$/.test(outer) || /["']\s*in\s+$/.test(outer)) return "use";
  const isTested = /(?:\btypeof[\s(]+|!\s*|\b(?:if|while)\s*\(\s*|[=!]==?\s*)$/.test(outer) || /^\s*(?:[?&|]|[=!]=)/.test(after);
  return isTested ? "test" : "copy";
}

const copies = new WeakMap<AppProcess, Set<AbsentApi>>();

/** Call this from the getter of an absent API, and return its result. */
export function readAbsent(api: AbsentApi): undefined {
  const proc = currentProcess();
  if (proc !== undefined && !proc.dead) noteAbsentRead(proc, api);
}

/** Like `readAbsent`, for a caller that needs the kind of the read. */
export function noteAbsentRead(proc: AppProcess, api: AbsentApi): ReadKind {
  const around = textAroundRead(api.name);
  const kind = around === undefined ? "copy" : kindOfRead(...around);
  if (kind === "use") noteRefusal(proc, api.sentence, api);
  if (kind !== "test") copies.set(proc, (copies.get(proc) ?? new Set()).add(api));
  return kind;
}

/** Whether the message of a TypeError may come from using this API. A compiler may have added a digit to its name. */
function fits({ name, members = [] }: AbsentApi, text: string): boolean {
  const member = /(?:of undefined \((?:reading|setting)|Cannot destructure property) '(\w+)'/.exec(text)?.[1];
  const called = /(\w+?)\d?\)? is not a (?:function|constructor)/.exec(text)?.[1];
  return member === undefined ? called === name : members.includes(member);
}

/** If `text`, which the process has printed or died of, is the error of an absent API, records that use and returns its sentence. */
export function blameAbsent(proc: AppProcess, text: string): string | undefined {
  const known = copies.get(proc);
  const api = known && [...known].find((one) => fits(one, text));
  if (api !== undefined) noteRefusal(proc, api.sentence, api);
  return api?.sentence;
}

/** Ends the run without a verdict if the process has died of a refused call or an absent API, or of an error that one has caused. */
export function blameLack(proc: AppProcess, error: unknown): void {
  const seen = new Set<unknown>();
  for (let cause = error; cause instanceof Error && !seen.has(cause); cause = cause.cause) {
    seen.add(cause);
    const sentence = cause instanceof RefusedError ? cause.message : blameAbsent(proc, String(cause.message));
    if (sentence !== undefined) endAfterRefusal(proc, sentence, `${proc.host.id} died of a refused call: ${sentence}`);
  }
}

/**
 * A prototype for the imitation of an object, through which `object.name` reaches `readAbsent` for each API that `find` knows.
 * `name in object` stays false.
 */
export function prototypeWithAbsent(base: object, find: (name: string) => AbsentApi | undefined): object {
  return new Proxy(Object.create(base) as object, {
    get(target, name, self) {
      const api = typeof name === "string" && !(name in target) ? find(name) : undefined;
      return api === undefined ? (Reflect.get(target, name, self) as unknown) : readAbsent(api);
    },
  });
}
