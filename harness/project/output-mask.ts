/**
 * The secrets that this process knows, and their mask for the console and for reports. The results of runs have been masked as values by then. This
 * last step covers the text from other sources: a scenario's own settings, source code, and the errors of loaders and tools.
 */

import { credentialsAmong, type Variables } from "../text/credentials.ts";
import { Secrets } from "../text/secrets.ts";

let fromEnvironment: readonly Variables[] | undefined;
const remembered = new Map<string, string>();
let current: Secrets | undefined;

/** The variables of this process that are named like a credential, and the passwords in its other variables. */
export function environmentSecrets(): readonly Variables[] {
  fromEnvironment ??= credentialsAmong(Object.entries(process.env));
  return fromEnvironment;
}

/** From now on, `maskOutput` hides the distinctive credentials among these secrets. */
export function rememberSecrets({ distinctive }: Secrets): void {
  for (const [name, value] of distinctive.flatMap((variables) => Object.entries(variables))) {
    if (remembered.has(value)) continue;
    remembered.set(value, name);
    current = undefined;
  }
}

/** Masks formatted text, such as a line of the console or a whole report. JSON, XML and HTML stay valid. */
export function maskOutput(text: string): string {
  if (current === undefined) {
    const options = { names: [process.cwd()], hidesTokens: false };
    const all = [...[...remembered].map(([value, name]) => ({ [name]: value })), ...environmentSecrets()];
    current = new Secrets(new Secrets(all, options).distinctive, options);
  }
  return current.maskFormatted(text);
}

/** Masks everything that is written to a standard stream from now on, also by the user's modules and by worker threads. */
export function maskStream(stream: NodeJS.WriteStream): void {
  const write = stream.write.bind(stream) as (chunk: string | Uint8Array, ...rest: unknown[]) => boolean;
  stream.write = (chunk: string | Uint8Array, ...rest: unknown[]): boolean =>
    write(
      typeof chunk === "string" ? maskOutput(chunk) : Buffer.from(maskOutput(Buffer.from(chunk).toString("latin1")), "latin1"),
      ...rest,
    );
}

/** For tests, which share this module and change the environment. */
export function forgetSecrets(): void {
  remembered.clear();
  [fromEnvironment, current] = [undefined, undefined];
}
