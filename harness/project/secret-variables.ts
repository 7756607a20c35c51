/** The variables to which saved races and recordings refer as `{{secret:NAME}}`: those of the environment and of the project's .env files. */

import { readProjectEnvFiles } from "../hosts/common/env-files.ts";
import { variableNameFor } from "../text/credential-names.ts";
import { credentialsAmong, type Variables } from "../text/credentials.ts";
import { encodings } from "../text/encodings.ts";
import { mapTexts } from "../text/masked-values.ts";
import { Secrets } from "../text/secrets.ts";
import { environmentSecrets } from "./output-mask.ts";

/** The variable from which a later command takes a credential that was typed. */
export const typedName = (name: string): string => `SEEDQUAKE_${variableNameFor(name)}`;

/** The credentials that another command can find again by their names. */
export const credentialsAround = (envFiles: readonly Variables[]): Variables[] => [
  ...environmentSecrets(),
  ...credentialsAmong(envFiles.flatMap((file) => Object.entries(file))),
];

/** The variables to which stored data refers. */
export function referredNamesIn(stored: unknown): string[] {
  return [...new Set(JSON.stringify(stored).match(/(?<=\{\{secret:)\w+/g))];
}

/** Stored data with the values to which it refers. `onMissing` gets the name of a variable that is not set, and throws. */
export function withVariables<Data>(stored: Data, onMissing: (name: string) => never): Data {
  if (referredNamesIn(stored).length === 0) return stored;
  const envFiles = readProjectEnvFiles(process.cwd());
  const variable = (name: string): string | undefined =>
    process.env[name] ?? envFiles.find((variables) => Object.hasOwn(variables, name))?.[name];
  const around = new Secrets(credentialsAround(envFiles));
  const lookUp = (id: string): string => {
    const [name = "", encoding = ""] = id.split(/(?=:)/);
    const value = variable(name) ?? onMissing(name);
    return encodings[encoding]?.(value) ?? onMissing(id);
  };
  return mapTexts(stored, (text) => around.resolve(text, lookUp));
}
