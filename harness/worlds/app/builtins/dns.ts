/** node:dns: the hosts of the simulated network. */

import dns from "node:dns";
import { callbackify, promisify } from "node:util";
import { checkServer } from "../add-ons/servers.ts";
import type { AppProcess } from "../app-process.ts";
import { like } from "./like.ts";
import { unknownHost } from "./net.ts";
import { refuse } from "./refused.ts";

interface Options {
  readonly all?: boolean;
}
type Done = (error: Error | null, address?: unknown, family?: number) => void;

export function makeDns(proc: AppProcess): {
  readonly module: Record<string, unknown>;
  readonly promises: Record<string, unknown>;
} {
  const { host } = proc;
  const find = (name: string): string => {
    if (/^[\d.]+$/.test(name)) return name;
    const id = host.resolve(name);
    if (id === undefined) throw unknownHost(name);
    return name === "localhost" ? "127.0.0.1" : host.address(id);
  };
  const lookup = (name: string, given: Options | number | Done, last?: Done): void => {
    const done = last ?? (given as Done);
    const all = typeof given === "object" && given?.all === true;
    proc.soon(() => {
      let address: string;
      try {
        address = find(name);
      } catch (error) {
        done(error as Error);
        return;
      }
      if (all) done(null, [{ address, family: 4 }]);
      else done(null, address, 4);
    });
  };
  const later = <T>(work: () => T): Promise<T> =>
    new Promise((resolve, reject) =>
      proc.soon(() => {
        try {
          resolve(work());
        } catch (error) {
          reject(error as Error);
        }
      }),
    );
  const refuseCall = (name: string, wanted: string): never => {
    // MongoDB's driver begins with a look-up of this kind.
    checkServer(proc, wanted, undefined);
    refuse(`dns.${name} is not simulated; use dns.lookup, which finds the hosts of the app`);
  };
  const refused = (real: object): Record<string, unknown> =>
    Object.fromEntries(
      Object.keys(real)
        .filter((name) => /^(?:resolve|reverse|lookupService|Resolver)/.test(name))
        .map((name) => [name, (wanted: unknown) => refuseCall(name, String(wanted))]),
    );
  const promises = like(dns.promises, {
    ...refused(dns.promises),
    lookup: (name: string, options?: Options) =>
      later(() => (options?.all === true ? [{ address: find(name), family: 4 }] : { address: find(name), family: 4 })),
    resolve4: (name: string) => later(() => [find(name)]),
    resolve: (name: string) => later(() => [find(name)]),
  });
  Object.defineProperty(lookup, promisify.custom, { value: promises["lookup"] });
  const resolve = callbackify((name: string) => later(() => [find(name)]));
  return { module: like(dns, { ...refused(dns), lookup, resolve, resolve4: resolve, promises }), promises };
}
