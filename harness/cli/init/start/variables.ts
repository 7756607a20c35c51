/** Generates values for the environment variables that a failed start reports as missing or invalid. */

import type { Codebase } from "../survey/codebase.ts";
import { namesIn, readEnvironment } from "../survey/environment.ts";
import { hasDefault, isSwitch, madeUpEmail, madeUpUrl, madeUpValue, placeholderSecret } from "../survey/placeholders.ts";
import { possibleStores } from "../survey/stores.ts";
import { type Config, environmentOf } from "./config.ts";
import type { StartEvidence } from "./start-trial.ts";

/** The values that a validator's message asks for. */
function askedFor(message: string): string[] {
  const option = /(?:one of(?: the following values)?|expected(?= ['"]\w+['"] ?\|))\W+([\w-]+)/i.exec(message)?.[1];
  const length = Number(/(\d+) (?:char|hex)|(?:least|>=|equal to) ?(\d+)/i.exec(message)?.slice(1).find(Boolean));
  const prefix = /start with\W+([\w-]+)/i.exec(message)?.[1];
  return [
    option,
    prefix && prefix + placeholderSecret,
    length > 0 && length <= 512 && placeholderSecret.repeat(16).slice(0, length),
    /\b(?:ur[li]|isUrl)\b/i.test(message) && madeUpUrl,
    /\b(?:e-?mail|isEmail)\b/i.test(message) && madeUpEmail,
    /\b(?:number|integer|nan|isInt|isNumber)\b/i.test(message) && "10",
    /\b(?:bool(?:ean)?|isBoolean)\b/i.test(message) && "false",
  ].filter((one) => typeof one === "string");
}

/** The variables that were read and are not set, except for those that wait for the choice of a database. */
function unsetNames(base: Codebase, config: Config, { observations }: StartEvidence): { own: string[]; all: string[] } {
  const { values } = environmentOf(base, config);
  const { values: withDatabase } = readEnvironment(base, possibleStores(base));
  const read = observations.flatMap((one) => (one.kind === "unset-variable" ? [one] : []));
  const isUnset = (name: string): boolean => !(name in values || name in withDatabase);
  const own = [...read.filter(({ isOwn }) => isOwn).map(({ name }) => name), ...namesIn(base)].filter(isUnset);
  return { own, all: [...own, ...read.map(({ name }) => name).filter((name) => name.includes("_") && isUnset(name))] };
}

/** Sets the variables that the failure names, or that are read on the line where it happened. A rejected value is replaced by another. */
export function repairVariables(base: Codebase, config: Config, evidence: StartEvidence): Config {
  const { outcome, printed } = evidence;
  if (typeof outcome !== "string") return config;
  const lines = [...outcome.matchAll(/\(([\w./-]+):(\d+)\)/g)].flatMap(([, name, line]) =>
    base.code
      .filter((file) => `/${file}`.endsWith(`/${name}`) || name!.endsWith(`/${file}`))
      .map((file) => base.text(file).split("\n")[Number(line) - 1]),
  );
  const { values } = environmentOf(base, config);
  const { own, all } = unsetNames(base, config, evidence);
  const unset = new Set(all);
  // Each part begins with a name, and goes on until the next.
  const parts = [outcome, printed.slice(-20_000)].flatMap((text) => text.split(/\b(?=[A-Z][A-Z\d_]{2,}\b)/));
  const lineWith = (name: string): string => `${outcome}\n${printed}`.split("\n").find((line) => line.includes(name)) ?? "";
  const variables = { ...config.variables };
  for (const name of new Set([...parts, ...lines].join(" ").match(/\b[A-Z][A-Z\d_]{2,}\b/g))) {
    if (name === "NODE_ENV" || !(unset.has(name) || name in values)) continue;
    const message = parts
      .filter((part) => /^\w+/.exec(part)?.[0] === name)
      .map((part) => part.slice(name.length, 200))
      .join(" ");
    const isRejected = /invalid|must|should|expected|failed|short/i.test(message);
    // Packages also mention variables that they can do without.
    if (
      unset.has(name) &&
      !own.includes(name) &&
      !isRejected &&
      !/missing|required|not (?:set|defined|found)/i.test(message + lineWith(name))
    )
      continue;
    // The URL of a database must go on leading there, so only its scheme may change.
    const isDatabaseUrl = /^(?:postgres|mysql|mariadb|mongodb|redis)\w*:\/\//.test(values[name] ?? "");
    const schemes = message.match(/\b(?:postgres(?:ql)?|mysql2?|mariadb)\b/g) ?? [];
    const asked = !isRejected ? [] : isDatabaseUrl ? schemes.map((one) => values[name]!.replace(/^\w+/, one)) : askedFor(message);
    const tried = variables[name] ?? [];
    const usual = madeUpValue(base, name);
    const fresh = asked.includes(madeUpUrl) && usual.startsWith("http") ? [usual] : [...asked, usual];
    const value = (unset.has(name) ? fresh : asked).find((one) => one !== values[name] && !tried.includes(one));
    if (value !== undefined) variables[name] = [...tried, value];
  }
  return { ...config, variables };
}

const wasRead = ({ observations }: StartEvidence, name: string): boolean =>
  observations.some((one) => one.kind === "unset-variable" && one.name === name);

/** The variables that the project's code reads, that are not set, and that it has no default for. */
export function lackingVariables(base: Codebase, config: Config, evidence: StartEvidence): string[] {
  const isOfNode = /^(?:NODE_|npm_|DEBUG$|CI$|VERCEL|NETLIFY|AWS_LAMBDA|JEST|VITEST)|PROXY|TEST|SHADOW/;
  const { own } = unsetNames(base, config, evidence);
  return [...new Set(own)]
    .filter((name) => /^[a-z]\w+$/i.test(name) && !isOfNode.test(name) && !hasDefault(base, name))
    .sort((a, b) => Number(wasRead(evidence, b)) - Number(wasRead(evidence, a)));
}

/**
 * For a failure that names no variable. `which`: keys and client ids, which SDKs refuse in their own words; those that were seen to be read;
 * those that were not, and so belong to handlers, unless they turn something on; or all.
 */
export function withLackingVariables(
  base: Codebase,
  config: Config,
  evidence: StartEvidence,
  which: "credentials" | "read" | "unread" | "all",
): Config {
  const isCredential = /(?:SECRET|_ID|_SID|KEY|TOKEN|_URL|_URI|REGION|BUCKET(?:_NAME)?)$/i;
  const isChosen = {
    credentials: (name: string) => isCredential.test(name),
    read: (name: string) => wasRead(evidence, name),
    unread: (name: string) => !wasRead(evidence, name) && !isSwitch(base, name),
    all: () => true,
  }[which];
  const names = lackingVariables(base, config, evidence).filter(isChosen);
  return {
    ...config,
    variables: { ...config.variables, ...Object.fromEntries(names.map((name) => [name, [madeUpValue(base, name)]])) },
  };
}
