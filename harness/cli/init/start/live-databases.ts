/**
 * Repairs the configuration of a live run whose server did not reach its MySQL or MongoDB. If the server connected to
 * `localhost:3307`, for example, that address is added to the `hosts` of the database. If it had no valid MongoDB URL, the
 * variable that it reads is set to one.
 */

import { isLoopback } from "../../../hosts/common/hosts.ts";
import type { Codebase } from "../survey/codebase.ts";
import { type Config, environmentOf } from "./config.ts";
import { badMongoUrl, type StartEvidence } from "./start-trial.ts";

const drivers: Readonly<Record<string, RegExp>> = { mysql: /^(?:mysql2?|mariadb)$/, mongodb: /^mongodb$/ };

export function repairLiveDatabases(base: Codebase, config: Config, evidence: StartEvidence): Config {
  const { live } = config;
  if (live === undefined) return config;
  const databases = live.databases.map((database) => {
    const { service, role, port } = database;
    const dialled = evidence.observations.flatMap((one) =>
      one.kind === "connection" && one.port && one.packages.some((name) => drivers[service]?.test(name))
        ? `${isLoopback(one.host) ? "localhost" : one.host}:${one.port}`
        : [],
    );
    const others = dialled.filter((host) => host !== `${role}:${port}` && /^[\w.-]+:\d+$/.test(host));
    return { ...database, hosts: [...new Set([...database.hosts, ...others])] };
  });
  const mongodb = databases.find(({ service }) => service === "mongodb");
  const name = mongodb && badMongoUrl.test(String(evidence.outcome)) ? urlVariable(base, config, evidence) : undefined;
  const variables = { ...live.variables, ...(name && { [name]: `mongodb://${mongodb!.role}:${mongodb!.port}/app` }) };
  return { ...config, live: { ...live, databases, variables } };
}

/** The variable that the code passes to the driver, directly or by one other name. Failing that, the last unset one that was read. */
function urlVariable(base: Codebase, config: Config, { observations }: StartEvidence): string | undefined {
  const code = base.code.map(base.text).join("\n");
  const calls = code.matchAll(/\b(?:connect|createConnection|MongoClient|MongooseModule\.forRoot)\(\s*(?:`\$\{)?([\w.]+)/g);
  const passed = [...calls].flatMap(([, argument]) => {
    const last = argument!.split(".").at(-1)!;
    const assigned = new RegExp(`\\b${last}\\b(?:: string)?\\s*[:=]\\s*process\\.env\\.(\\w+)`).exec(code)?.[1];
    return argument!.includes("env.") ? last : (assigned ?? []);
  });
  const read = observations.flatMap((one) => (one.kind === "unset-variable" && one.isOwn ? one.name : []));
  const { values } = environmentOf(base, config);
  return [...passed, ...read.slice(-1)].find((name) => !values[name]?.startsWith("mongodb://"));
}
