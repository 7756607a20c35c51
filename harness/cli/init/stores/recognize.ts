/** Chooses the servers of a stack that a user would connect to, and guesses how to reach them. */

import { unescape as percentDecode } from "node:querystring";
import type { BuiltInClient } from "../../../hosts/clients/client.ts";
import { resolveScheme } from "../../../hosts/clients/index.ts";
import { type Suggested, suggestWithClues } from "./clues.ts";
import type { Entry } from "./entry.ts";
import { type DescribedService, mentions, type Stack, webPorts } from "./stack.ts";

export interface Recognized {
  readonly entry: Entry;
  /** The names of its services. */
  readonly servers: readonly string[];
  readonly proxies: readonly string[];
  /** These are its servers and proxies, without the other containers of their pods. */
  readonly containers: readonly DescribedService[];
  /** A variable that the user must set, because the password is a secret that no variable holds. */
  readonly unset: string | undefined;
}

export type Surroundings = Pick<Stack, "roles" | "variables" | "variablesFor" | "secrets" | "privateSettings">;

interface Context extends Surroundings {
  /** It collects the passwords of all stores that no variable holds, each with the variable that the user must set. */
  readonly unset: Map<string, string>;
}

interface Server extends Suggested {
  readonly service: DescribedService;
}

/** The servers of one cluster. */
type Group = readonly Server[];

const proxyPrograms =
  /\b(?:haproxy|nginx|envoy|traefik|twemproxy|nutcracker|pgbouncer|pgpool|pgcat|proxysql|maxscale|mysql-?router|mongos)\b/;
const passwordVariable = "SEEDQUAKE_PASSWORD";

/** Replaces an alias such as "rediss", so that TLS is an option under every client. */
function withOwnScheme(suggestion: Suggested): Suggested {
  const { scheme, query } = resolveScheme(suggestion.scheme)!;
  return { ...suggestion, scheme, options: { ...suggestion.options, ...Object.fromEntries(new URLSearchParams(query)) } };
}

export function isProxy({ image, command }: DescribedService): boolean {
  return proxyPrograms.test([image.split("/").at(-1), ...command.slice(0, 3)].join(" "));
}

const uses = (group: Group, other: Group): boolean => group.some((a) => other.some((b) => mentions(a.service, b.service)));

/** Whether they run in the same pods. */
const isBeside = (group: Group, other: Group): boolean => group.some((a) => other.some((b) => a.service.name === b.service.name));

/** A pod may have further containers from the server's image, such as one that repairs its configuration. */
function withoutSidecars(servers: readonly Server[]): Server[] {
  const ranked = servers.toSorted((a, b) => Number(b.service.ports.includes(b.port)) - Number(a.service.ports.includes(a.port)));
  return servers.filter(
    (server) => ranked.find(({ scheme, service }) => scheme === server.scheme && service.name === server.service.name) === server,
  );
}

/** Servers with one scheme belong together if they have one role, or if one names the other. */
function groupsOf(servers: readonly Server[], { roles }: Surroundings): Group[] {
  const roleOf = ({ service }: Server): unknown => roles.find((role) => role.services.includes(service.name));
  let groups: Group[] = [];
  for (const server of servers) {
    const isRelated = (group: Group): boolean =>
      group[0]!.scheme === server.scheme &&
      (group.some((other) => roleOf(other) === roleOf(server)) || uses(group, [server]) || uses([server], group));
    groups = [...groups.filter((group) => !isRelated(group)), [...groups.filter(isRelated).flat(), server]];
  }
  return groups;
}

/** A service that starts after all the others, and declares no port although they do, only sets them up. */
function withoutHelpers(group: Group): Group {
  const isHelper = ({ service }: Server): boolean => {
    const others = group.filter((other) => other.service !== service);
    const follows = (other: Server): boolean => service.needs.includes(other.service.name) && other.service.ports.length > 0;
    return service.ports.length === 0 && others.length > 1 && others.every(follows);
  };
  return group.filter((server) => !isHelper(server));
}

/** The first port that a proxy's configuration listens on outside its statistics, or else that it declares. */
function portOfProxy({ files, ports }: DescribedService, usual: number): number {
  const sections = Object.values(files).flatMap((text) => text.split(/^(?=listen\s+[a-z]|frontend\s)/im));
  const listening = sections
    .filter((section) => !/^\s*stats\s+(?:enable|uri)/m.test(section))
    .flatMap((section) => [...section.matchAll(/^\s*(?:bind|listen)\s+(?:\S*:)?(\d+)\b/gm)].map(([, port]) => Number(port)));
  const known = listening.length > 0 ? listening : ports;
  return known.includes(usual) ? usual : (known[0] ?? usual);
}

/** A proxy for the web may wait for a store, or have its image, and still lead to another service. */
function servesApplication(proxy: DescribedService, services: readonly DescribedService[], servers: readonly Server[]): boolean {
  const stores = servers.map(({ service }) => service);
  if (stores.some((store) => mentions({ ...proxy, needs: [], env: {} }, store))) return false;
  const isWeb =
    proxy.ports.some((port) => webPorts.includes(port)) || /mode http|proxy_pass http/.test(Object.values(proxy.files).join());
  return isWeb && services.some((other) => !stores.some(({ name }) => name === other.name) && mentions(proxy, other));
}

/** The proxies in front of a group, with the group's credentials. One that has the servers' image may find them by other means. */
function proxiesOf(group: Group, proxies: readonly DescribedService[]): Group {
  const first = group[0]!;
  const inFront = proxies.filter((proxy) =>
    group.some(({ service }) => mentions(proxy, service) || proxy.image === service.image),
  );
  return inFront
    .filter(({ image }) => image === inFront[0]!.image)
    .map((service) => {
      const own = /haproxy|nginx|envoy|traefik/.test(`${service.image} ${service.command}`)
        ? undefined
        : first.client.suggest(service);
      return { ...first, service, port: own?.port ?? portOfProxy(service, first.port) };
    });
}

/** encodeURIComponent also hides the dollar sign, which would begin a variable. */
function passwordText(password: string, { user = "", isPrivate }: Server, group: Group, surroundings: Context): string {
  const { variables, secrets, unset, privateSettings = [] } = surroundings;
  const names = variables.flatMap(([name, value]) => (value === password ? name : []));
  const likely = names.filter((one) => /PASS|SECRET|AUTH|PWD|TOKEN/i.test(one));
  // Another service, such as a web interface, may have the same password by chance.
  const own = likely.filter((one) => group.some(({ service }) => service.env[one] === password));
  const name = own.find((one) => one.includes(user.toUpperCase())) ?? own[0] ?? likely[0];
  const texts = [...secrets, ...privateSettings].flatMap((file) => Object.values(file));
  const isSecret = isPrivate || [...texts, ...texts.map((text) => percentDecode(text))].some((text) => text.includes(password));
  if (name === undefined && !isSecret) return encodeURIComponent(password);
  if (names.length === 0 && !unset.has(password))
    unset.set(password, unset.size === 0 ? passwordVariable : `${passwordVariable}_${unset.size + 1}`);
  return `\${${name ?? names[0] ?? unset.get(password)}}`;
}

/** A chart may generate the user's name too. */
function userText(user: string, { variables, secrets }: Surroundings): string {
  const isSecret = secrets.some((file) => Object.values(file).includes(user));
  const name = isSecret ? variables.find(([one, value]) => value === user && /USER|ACCESS|NAME/i.test(one))?.[0] : undefined;
  return name === undefined ? encodeURIComponent(user) : `\${${name}}`;
}

/** `related`: the servers of the same protocol that it uses, as Sentinels use those that they monitor. */
function describe(group: Group, related: Group, proxies: Group, surroundings: Context): Recognized {
  const { client, scheme } = group[0]!;
  // A replica often lacks the credentials that its primary sets.
  const source = [...group, ...related].find((server) => server.password !== undefined) ?? group[0]!;
  const { user = "", password, path, options = {} } = source;
  const secret = password === undefined ? "" : `:${passwordText(password, source, group, surroundings)}`;
  const credentials = user + secret === "" ? "" : `${userText(user, surroundings)}${secret}@`;
  const hosts = (proxies.length > 0 ? proxies : group).map(({ service, port }) => ({ name: service.name, port }));
  return {
    entry: { client, scheme, credentials, hosts, path, options },
    servers: [...new Set([...group, ...related].map(({ service }) => service.name))],
    proxies: proxies.map(({ service }) => service.name),
    containers: [...group, ...related, ...proxies].map(({ service }) => service),
    unset: secret.includes(passwordVariable) ? surroundings.unset.get(password!) : undefined,
  };
}

/** All clusters that a built-in client can test. One that another uses, as Patroni uses etcd, comes later, and so does a smaller one, or one without a volume. */
export function recognize(
  all: readonly DescribedService[],
  surroundings: Surroundings,
  clients: readonly BuiltInClient[],
): Recognized[] {
  const services = all.filter(({ isJob, isPreparation }) => !isJob && !isPreparation);
  const servers = services.flatMap((service): Server[] => {
    if (isProxy(service)) return [];
    const suggested = suggestWithClues(service, all, clients);
    return suggested === undefined ? [] : [{ ...withOwnScheme(suggested), service }];
  });
  const groups = groupsOf(withoutSidecars(servers), surroundings).map(withoutHelpers);
  const isUser = (user: Group, group: Group): boolean =>
    user !== group &&
    (user[0]!.scheme.endsWith("+sentinel")
      ? isBeside(user, group) || uses(user, group)
      : uses(user, group) && !uses(group, user));
  const usersOf = (group: Group): number => groups.filter((other) => isUser(other, group)).length;
  const keepsData = (group: Group): number => Number(group.some(({ service }) => service.hasVolume));
  const ranked = groups.toSorted((a, b) => usersOf(a) - usersOf(b) || b.length - a.length || keepsData(b) - keepsData(a));
  let free = services.filter((service) => isProxy(service) && !service.isUnfit && !servesApplication(service, services, servers));
  const unset = new Map<string, string>();
  return ranked.map((group) => {
    // A proxy leads to the primary, and not to a Sentinel.
    const proxies = group[0]!.scheme.endsWith("+sentinel") ? [] : proxiesOf(group, free);
    free = free.filter((proxy) => !proxies.some(({ service }) => service === proxy));
    const related = groups.filter((other) => other[0]!.client === group[0]!.client && isUser(group, other)).flat();
    const variables = surroundings.variablesFor?.([...group, ...related].map(({ service }) => service.name));
    return describe(group, related, proxies, { ...surroundings, unset, ...(variables && { variables }) });
  });
}
