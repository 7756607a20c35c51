/** Adds what the rest of a stack says about a store to what a client reads from the store's own container. */

import type { BuiltInClient, Suggestion } from "../../../hosts/clients/client.ts";
import { ConnectError, type ConnectionString, parseConnectionString } from "../../../hosts/clients/connection-string.ts";
import { isTool } from "../../../hosts/clients/services.ts";
import { httpChecksOf, isOwnHost, scriptOf } from "../http/health-checks.ts";
import { type DescribedService, mentions } from "./stack.ts";

export interface Suggested extends Suggestion {
  readonly client: BuiltInClient;
  /** It is set if the password comes from a file of another service, which the user may keep out of the repository. */
  readonly isPrivate?: boolean;
}

interface UsedString extends ConnectionString {
  readonly isInFile: boolean;
}

/** These are the signs of a store whose image has another name. Each `name` is both a scheme and that of a usual image. */
const products = [
  { name: "postgres", port: 5432, portName: /postgres|^pg(?:sql)?$/, server: "postgres", probe: "pg_isready|psql" },
  { name: "mysql", port: 3306, portName: /mysql\b|mariadb/, server: "mysqld|mariadbd", probe: "mysqladmin|mariadb-admin" },
  { name: "redis", port: 6379, portName: /redis|valkey/, server: "redis-server|valkey-server", probe: "redis-cli|valkey-cli" },
  { name: "mongodb", port: 27_017, portName: /mongo/, server: "mongod", probe: "mongosh" },
  {
    name: "kafka",
    port: undefined,
    portName: /^(?:tcp-)?kafka$/,
    server: "kafka-server-start\\S*",
    probe: "kafka-broker-api-versions\\S*",
  },
];
type Product = (typeof products)[number];

const isAt = (host: string, { hostnames }: DescribedService): boolean => hostnames.includes(host.replace(/\.svc(?:\..*)?$/, ""));

/** Returns the connection strings with which other services name this one. */
function stringsFor(service: DescribedService, all: readonly DescribedService[]): UsedString[] {
  const users = all.filter((user) => !isTool(user) && mentions(user, service));
  const settings = users.flatMap(({ command, env }) => [...command, ...Object.values(env)]).join(" ");
  const mounted = users.flatMap(({ files }) => Object.values(files)).join(" ");
  const text = `${settings} ${mounted}`;
  // The options are those of another driver.
  return (text.match(/(?<![\w+])[a-z][\w+]*:\/\/[^\s"'?;]+/g) ?? []).flatMap((url) => {
    try {
      const parsed = parseConnectionString(url, {});
      return parsed.hosts.some(({ name }) => isAt(name, service)) ? { ...parsed, isInFile: mounted.includes(url) } : [];
    } catch (error) {
      if (error instanceof ConnectError) return [];
      throw error;
    }
  });
}

const optionIn = (call: string | undefined, names: string): string | undefined =>
  new RegExp(`\\s(?:${names})[ =]+["']?([^\\s"';|)-][^\\s"';|)]*)`).exec(call ?? "")?.[1];

/** Returns the arguments with which a probe calls the product's client for the container itself. */
function probeOf(service: DescribedService, { probe }: Product): string | undefined {
  const scripts = (service.checks ?? []).flatMap((check) => ("command" in check ? scriptOf(check.command, service) : []));
  const call = new RegExp(`\\b(?:${probe})\\b([^\\n;|&]*)`).exec(scripts.join("\n").replaceAll("\\\n", " "))?.[1];
  const host = optionIn(call, "-h|--host") ?? service.env["PGHOST"] ?? "";
  return call?.includes("://") || !isOwnHost(host, service) ? undefined : call;
}

function namedPortOf({ portNames = new Map() }: DescribedService, { portName }: Product): number | undefined {
  return [...portNames].find(([, name]) => portName.test(name) && !/metrics|exporter|sentinel|bus/.test(name))?.[0];
}

function runsServer(service: DescribedService, { server }: Product): boolean {
  const start = new RegExp(`(?:^|\\bexec |-e?c |entrypoint\\S* |&& |; )[ \\t]*(?:\\S*bin/)?(?:${server})(?: |$)`, "m");
  return start.test(scriptOf(service.command.join(" "), service));
}

function isWeb(service: DescribedService): boolean {
  return httpChecksOf(service).length > 0 || service.ports.some((port) => [80, 3000, 5000, 8000, 8080].includes(port));
}

function productOf(service: DescribedService, strings: readonly ConnectionString[]): Product | undefined {
  if (isTool(service) || /proxy/.test(service.image)) return undefined;
  return products.find(
    (product) =>
      runsServer(service, product) ||
      (probeOf(service, product) ?? namedPortOf(service, product)) !== undefined ||
      (!isWeb(service) && service.ports.some((port) => port === product.port)) ||
      strings.some(({ scheme }) => scheme === product.name),
  );
}

/** Kafka's images take as variables what a chart writes into server.properties. */
function withProperties(service: DescribedService, pod: readonly DescribedService[]): DescribedService {
  const text = pod.flatMap((one) => [...Object.values(one.files), scriptOf(one.command.join(" "), one)]).join("\n");
  const properties = text.matchAll(
    /^[ \t]*(listeners|listener\.security\.protocol\.map|controller\.listener\.names|process\.roles)=(.*)/gm,
  );
  const env = Object.fromEntries(
    [...properties].map(([, key, value]) => [`KAFKA_${key!.toUpperCase().replaceAll(".", "_")}`, value!]),
  );
  const users = text.replaceAll('\\"', '"').match(/\buser_\w+="(?![^"]*placeholder)[^"$]+"/);
  return { ...service, env: { ...env, ...service.env, ...(users && { MOUNTED_SASL_JAAS_CONFIG: users[0] }) } };
}

/** A script of the pod often writes the configuration of Redis, with a password from a variable or a file. */
function redisPasswordIn(pod: readonly DescribedService[]): string | undefined {
  for (const container of pod) {
    const script = scriptOf(container.command.join(" "), container);
    if (!/requirepass|aclfile/.test(script)) continue;
    const written = /(?:requirepass +\\?["']?|\buser default on .*?>)([^\s"'\\%$>-][^\s"'\\]*)/.exec(script)?.[1];
    const settings = Object.entries({ ...container.env, ...container.files });
    const named = settings.filter(([name]) => /(?<!EMPTY_)(?:password|\bauth|_auth|_pass|\/default)$/i.test(name));
    const best = named.find(([, value]) => value === written) ?? named.find(([name]) => /default/i.test(name)) ?? named[0];
    if (best?.[1] || written) return best?.[1].trim() || written;
  }
  return undefined;
}

function complete(found: Suggested, service: DescribedService, pod: readonly DescribedService[], used?: UsedString): Suggested {
  const product = products.find(({ name }) => Object.hasOwn(found.client.schemes, name));
  if (found.scheme.endsWith("+sentinel")) return found;
  const probe = product && probeOf(service, product);
  const isRedis = product?.name === "redis";
  const probed = Number(optionIn(probe, product?.name === "mysql" ? "-P|--port" : "-p|--port")) || undefined;
  const given = used?.hosts.find(({ name }) => isAt(name, service))?.port;
  const declared = service.ports.length === 0 || service.ports.includes(given ?? 0) ? given : undefined;
  const isGuess = found.port === product?.port && !service.ports.includes(found.port);
  const port = isGuess ? (probed ?? namedPortOf(service, product) ?? declared ?? found.port) : found.port;
  // A shell may compute the password, as in "$(cat FILE)".
  if (found.password !== undefined && !found.password.startsWith("$(")) return { ...found, port };
  const password = isRedis ? (optionIn(probe, "-a|--pass") ?? service.env["REDISCLI_AUTH"] ?? redisPasswordIn(pod)) : undefined;
  if (password) return { ...found, port, password, user: optionIn(probe, "--user") };
  if (used?.password === undefined) return { ...found, port };
  const path = isRedis ? undefined : (used.path ?? found.path);
  return { ...found, port, user: used.user, password: used.password, path, isPrivate: used.isInFile };
}

/** Returns undefined unless the container is the server of a store. `all` has every container of the stack. */
export function suggestWithClues(
  service: DescribedService,
  all: readonly DescribedService[],
  clients: readonly BuiltInClient[],
): Suggested | undefined {
  const suggest = (one: DescribedService): Suggested | undefined =>
    clients.flatMap((client) => {
      const suggestion = client.suggest(one);
      return suggestion === undefined ? [] : { ...suggestion, client };
    })[0];
  const pod = all.filter(({ name }) => name === service.name);
  const strings = stringsFor(service, all);
  const isAlone = pod.every((other) => other === service || other.isPreparation);
  const product = productOf(service, isAlone ? strings : []);
  const described = withProperties(service, pod);
  const found = suggest(described) ?? (product && suggest({ ...described, image: product.name }));
  if (found === undefined) return undefined;
  // The image of an application may be named after its store, as flask-redis is.
  const usesStore = (other: DescribedService): boolean =>
    other.image !== service.image && mentions(service, other) && suggest(other)?.client === found.client;
  if (product === undefined && isWeb(service) && all.some(usesStore)) return undefined;
  return complete(
    found,
    service,
    pod,
    strings.find(({ client }) => client === found.client),
  );
}
