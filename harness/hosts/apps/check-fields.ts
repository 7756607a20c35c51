/** Checks the fields of an app's definition before its programs are bundled. */

import type { App, AppRole } from "../common/define.ts";
import { type HostName, readHosts } from "../common/hosts.ts";
import { isContainer, isNative } from "../common/native-roles.ts";
import { BundleError } from "../nodejs/modules/bundle.ts";

/** The scenario checks that these faults exist. `name`: that of the app. @throws BundleError */
export function untoleratedOf(name: string, { doesNotTolerate = [] }: Pick<App, "doesNotTolerate">): readonly string[] {
  if (Array.isArray(doesNotTolerate) && doesNotTolerate.every((one) => typeof one === "string")) return doesNotTolerate;
  throw new BundleError(
    `${name}: expected a list of faults as \`doesNotTolerate\`, found ${JSON.stringify(doesNotTolerate)}; write doesNotTolerate: ["power-cut"]`,
  );
}

/** `name`: that of the app. @throws BundleError */
export function maintenanceOf(name: string, { maintenance = [] }: Pick<App, "maintenance">): readonly string[] {
  if (Array.isArray(maintenance) && maintenance.every((one) => typeof one === "string" && /^[\w-]+$/.test(one)))
    return maintenance;
  throw new BundleError(
    `${name}: expected a list of one-word names as \`maintenance\`, found ${JSON.stringify(maintenance)}; write maintenance: ["compact"], and perform them in \`operate\` or the client`,
  );
}

/** The host of a page without `url`. It leads to the first role that is neither a page nor a service, unless `hosts` gives it to another. */
export const defaultPageHost = "app.test";

/** @throws BundleError */
export function hostsOf(name: string, { roles }: App): HostName[] {
  const listOf = (fields: App["roles"][string]) => (("service" in fields ? fields.options : fields) as Partial<AppRole>).hosts;
  const isPage = (role: string): boolean => "page" in roles[role]!;
  const names = Object.keys(roles);
  const site = names.some(isPage) ? names.find((role) => !isPage(role) && !("service" in roles[role]!)) : undefined;
  try {
    const hosts = readHosts(Object.fromEntries(Object.entries(roles).map(([role, fields]) => [role, listOf(fields)])));
    return site === undefined ? hosts : [...hosts, { name: defaultPageHost, role: site }];
  } catch (error) {
    throw new BundleError(`${name}: ${(error as Error).message}`);
  }
}

/** @throws BundleError */
export function checkFields(
  name: string,
  { roles, facts = {}, ready, setup, status, connect, login, accounts, sign, flows = {} }: App,
): void {
  if (sign !== undefined && typeof sign !== "function")
    throw new BundleError(
      `${name}: expected a function as \`sign\` of the app, found a ${typeof sign}; write sign({ url, body }) { return { "x-signature": ... }; }`,
    );
  for (const [flow, run] of Object.entries({ ...flows, login })) {
    if (run === undefined || typeof run === "function") continue;
    throw new BundleError(
      `${name}: expected a function as "${flow}", found a ${typeof run}; write async ${flow}({ fetch, user }) { ... }`,
    );
  }
  const isNewName = (one: unknown, i: number, all: readonly unknown[]): boolean =>
    typeof one === "string" && /^(?!(?:ann|bob|cat)$)[\w-]+$/.test(one) && all.indexOf(one) === i;
  if (accounts !== undefined && !(Array.isArray(accounts) && accounts.every(isNewName)))
    throw new BundleError(
      `${name}: expected distinct one-word names other than ann, bob and cat as \`accounts\`, found ${JSON.stringify(accounts)}; write accounts: ["seller"]`,
    );
  if (accounts !== undefined && login === undefined)
    throw new BundleError(
      `${name}: expected a function \`login\` that logs the \`accounts\` in, found none; write async login({ fetch, user }) { ... }`,
    );
  for (const [field, value] of Object.entries({ ready, setup })) {
    if (value === undefined || typeof value === "function") continue;
    throw new BundleError(
      `${name}: expected a function as \`${field}\` of the app, found ${JSON.stringify(value)}; write async ${field}({ servers, signal }) { ... }`,
    );
  }
  if (status !== undefined && typeof status !== "function")
    throw new BundleError(
      `${name}: expected a function as \`status\` of the app, found ${JSON.stringify(status)}; write async status(server, { port, signal }) { ... }`,
    );
  if (connect !== undefined && typeof connect !== "function" && typeof connect !== "string")
    throw new BundleError(
      `${name}: expected a function or a connection string as \`connect\` of the app, found ${JSON.stringify(connect)}; write async connect(server, { signal }) { ... }`,
    );
  for (const [fact, pattern] of Object.entries(facts)) {
    if (pattern instanceof RegExp) continue;
    throw new BundleError(
      `${name}: expected a regular expression for the fact "${fact}", found a ${typeof pattern}; write it as in /^leader of term (?<term>\\d+)/`,
    );
  }
  for (const [role, fields] of Object.entries(roles)) {
    if ("service" in fields || "command" in fields || isNative(fields) || isContainer(fields)) continue;
    const { args, files, modules, empty } = fields as AppRole;
    for (const [field, list = []] of Object.entries({ args, files, modules, empty })) {
      if (Array.isArray(list) && list.every((one) => typeof one === "string")) continue;
      throw new BundleError(
        `${name}: expected a list of strings as \`${field}\` of the role ${role}, found ${JSON.stringify(list)}; write ${JSON.stringify([list].flat().map(String))}`,
      );
    }
  }
}

/** The roles with `persistent: false`. `name`: that of the app. @throws BundleError */
export function volatileRolesOf(name: string, roles: Readonly<Record<string, object>>): string[] {
  return Object.entries(roles).flatMap(([role, fields]) => {
    const { persistent = true }: { persistent?: unknown } = "options" in fields ? Object(fields.options) : fields;
    if (typeof persistent === "boolean") return persistent ? [] : role;
    throw new BundleError(
      `${name}: expected true or false as \`persistent\` of the role ${role}, found ${JSON.stringify(persistent)}; write persistent: false`,
    );
  });
}
