/**
 * Reports an error for a native add-on that has no replacement in the simulation. A package may do without its add-on, so the run
 * ends only if the process dies of it.
 */

import { type AppProcess, currentProcess } from "../app-process.ts";
import { endAfterRefusal, noteRefusal, RefusedError } from "../builtins/refused.ts";
import { blameStub } from "../diagnostics/invented.ts";
import { classified, observe } from "../diagnostics/observations.ts";
import { packagesNow } from "../places.ts";

/** These only find or carry add-ons for others. */
const finders =
  /^(?:bindings|node-gyp-build.*|(?:@mapbox\/)?node-pre-gyp|@neon-rs\/load)$|\b(?:linux|linuxmusl|darwin|win32)-(?:x64|arm64)/;
/** These only make their users faster, which fall back on JavaScript. */
const accelerators = /^(?:bufferutil|utf-8-validate|msgpackr-extract|cbor-extract|cpu-features|fsevents)$/;

/** The sentence about the add-on that a process asked for last. */
const refused = new WeakMap<AppProcess, string>();

/** `file`: its path in the project, if the program has come as far as naming it. */
export function refuseAddOn(file?: string): never {
  const name = packagesNow().find((one) => !finders.test(one));
  const what =
    name === undefined
      ? `${file ?? "a module"} is a native add-on`
      : classified("unsupported", `the package ${name} needs a native add-on`);
  const key = name ?? file?.replace(/^(?![./])/, "../") ?? "its name";
  const standIn = `./fake-${key.replace(/^.*\/|\.node$/g, "")}.ts`;
  const sentence = `${what}, which cannot run in a simulated process; write a stand-in, and add replace: { ${JSON.stringify(key)}: "${standIn}" } to the role`;
  if (!accelerators.test(key)) {
    noteRefusal(currentProcess(), sentence, { continues: true });
    if (name !== undefined) observe(() => ({ kind: "add-on", name }));
    const proc = currentProcess();
    if (proc !== undefined) refused.set(proc, sentence);
  }
  throw new RefusedError(sentence);
}

/** For the module that `init` puts in the place of such packages, when one of them is used. */
export function refuseReplacedAddOn(): never {
  const sentence =
    "a package with a native add-on was used; write a stand-in for it, and name that under `replace` in the app file";
  noteRefusal(currentProcess(), sentence, { continues: true });
  const proc = currentProcess();
  if (proc !== undefined) refused.set(proc, sentence);
  throw new RefusedError(sentence);
}

/** Ends the run if this error, of which a process dies, comes from a refused add-on or a stub's invented response. Packages often wrap it in advice of their own. */
export function blameAddOn(proc: AppProcess, error: unknown): void {
  blameStub(proc, error);
  const sentence = refused.get(proc);
  if (sentence !== undefined && error instanceof Error && /\bnative|binding|add-?on\b|prebuil/i.test(error.message))
    endAfterRefusal(proc, sentence);
}
