/** Generates the value of an environment variable, from its name and from how the project's code uses it. */

import type { Codebase } from "./codebase.ts";

/** 32 characters, which suits the usual demands on keys. */
export const placeholderSecret = "0123456789abcdef0123456789abcdef";
export const [madeUpUrl, madeUpEmail] = ["http://localhost:3000", "app@example.com"];

export const isSecretName = (name: string): boolean => /SECRET|(?:^|_)(?:KEY|TOKEN|PASSWORD|SALT|PEPPER)$/.test(name);
const lifetime = /EXPIR|(?:^|_)(?:LIFE(?:TIME)?|EXP|TTL|MAX_AGE)(?:_|$)/;
const cost = /ROUNDS?$|SALT|(?:BCRYPT|HASH)_COST$/;
/** Settings that turn no feature on, so that a value does no harm. */
export const isHarmless = (name: string): boolean => lifetime.test(name) || cost.test(name) || /ADMIN_EMAIL$/.test(name);

const byName = [
  [/(?:CALLBACK|REDIRECT|CLIENT|FRONTEND|APP|SITE|BASE|PUBLIC|AUTH)_UR[LI]$|ORIGINS?$/, madeUpUrl],
  [/UR[LI]$|ENDPOINT$/, "https://service.example.com"],
  [/DSN$/, "https://key@service.example.com/1"],
  [/PORT$/, "3000"],
  [/_MS$|TIMEOUT|TTL|LIMIT|MAX|SIZE|SECONDS/, "3600"],
  [/ROUNDS?$|COST$|COUNT|DAYS|HOURS|MINUTES/, "10"],
  [/DIR$|PATH$|FOLDER$/, "/tmp"],
  [/HOST$|DOMAIN$/, "localhost"],
  [/MAIL(?:_FROM|_ADDRESS)?$|_FROM$/, madeUpEmail],
  [lifetime, "1d"],
  [/ALG(?:ORITHM)?$/, "HS256"],
  [/REGION$/, "us-east-1"],
  [/LOG_LEVEL$/, "info"],
  [/^(?:ENABLE|DISABLE|USE|IS)_|_(?:ENABLED|SECURE|SSL)$/, "false"],
] as const;

const joined = new WeakMap<Codebase, string>();

/** Whether the project's code matches a pattern in which NAME stands for the variable. */
function isUsedAs(base: Codebase, name: string, pattern: RegExp): boolean {
  if (!joined.has(base)) joined.set(base, base.code.map(base.text).join("\n"));
  const escaped = RegExp.escape(name);
  return new RegExp(pattern.source.replaceAll("NAME", () => `\\b${escaped}\\b`)).test(joined.get(base)!);
}

/** Whether the code does without the variable. */
export const hasDefault = (base: Codebase, name: string): boolean =>
  isUsedAs(base, name, /NAME["'\]) ]*(?:\?\?|\|\|)(?!\s*(?:""|''|!))|NAME.*(?:optional|\.default\()/);

/** Whether the code tests the variable, so that a value may turn a feature on. */
export const isSwitch = (base: Codebase, name: string): boolean =>
  isUsedAs(base, name, /(?:\bif ?\(|!|&& ?)[\w.["']*NAME|NAME["'\]) ]*(?:&&|\? |[!=]=)/);

export function madeUpValue(base: Codebase, name: string): string {
  const upper = name.replace(/(?<=[a-z])(?=[A-Z])/g, "_").toUpperCase();
  const isNumber = isUsedAs(
    base,
    name,
    /(?:(?:Number|parseInt)\(\s*|[(:=,]\s*\+)[\w.<>(["']*NAME|NAME["'\])!]* \*|NAME:.*\bnumber\(/,
  );
  if (isNumber && cost.test(upper)) return "10";
  if (isSecretName(upper)) return placeholderSecret;
  const usual = byName.find(([pattern]) => pattern.test(upper))?.[1];
  if (!isNumber || /^\d+$/.test(usual ?? "")) return usual ?? placeholderSecret;
  return lifetime.test(upper) ? "86400" : "10";
}
