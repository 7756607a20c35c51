/** node:dns: the hosts of the simulated network. */

import dns from "node:dns";
import { callbackify, promisify } from "node:util";
import { lookupHints } from "../../machine/linux-numbers.ts";
import { checkServer, observeConnection } from "../add-ons/servers.ts";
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
    const address = host.lookUp(name);
    if (address === undefined) {
      const error = unknownHost(name);
      proc.failures?.onUnreachable(host.resolve(name), error);
      throw error;
    }
    return name === "localhost" ? "127.0.0.1" : address;
  };
  const lookup = (name: string, given: Options | number | Done, last?: Done): void => {
    const done = last ?? (given as Done);
    observeConnection(proc, name);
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
        .filter((name) => /^(?:resolve|reverse|lookupService)/.test(name))
        .map((name) => [name, (wanted: unknown) => refuseCall(name, String(wanted))]),
    );
  const resolve4 = (name: string): Promise<string[]> => {
    observeConnection(proc, name);
    return later(() => [find(name)]);
  };
  // Machines have no IPv6 addresses.
  const resolve6 = (name: string): Promise<string[]> =>
    later(() => {
      find(name);
      throw Object.assign(new Error(`queryAaaa ENODATA ${name}`), { code: "ENODATA", syscall: "queryAaaa", hostname: name });
    });
  /** Adds the class Resolver, with the same functions as methods. nodemailer finds its server that way. */
  const withResolver = (functions: object): object => ({
    ...functions,
    Resolver: function Resolver(this: object) {
      Object.assign(this, functions, { cancel() {}, setServers() {}, getServers: () => [] });
    },
  });
  const promises = like(dns.promises, {
    ...withResolver({ ...refused(dns.promises), resolve: resolve4, resolve4, resolve6 }),
    lookup: (name: string, options?: Options) =>
      later(() => (options?.all === true ? [{ address: find(name), family: 4 }] : { address: find(name), family: 4 })),
  });
  Object.defineProperty(lookup, promisify.custom, { value: promises["lookup"] });
  const resolve = callbackify(resolve4);
  const resolving = withResolver({ ...refused(dns), resolve, resolve4: resolve, resolve6: callbackify(resolve6) });
  return { module: like(dns, { ...resolving, ...lookupHints, lookup, promises }), promises };
}
