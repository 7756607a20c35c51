/** The fields that an app file may have, at every depth. Any other is an error: a misspelt one would silently have no effect. */

import { closest, didYouMean } from "../../text/suggest.ts";
import type {
  App,
  AppRole,
  CommandRole,
  ComposeOptions,
  ExecutableSetup,
  HttpStubOptions,
  KubernetesOptions,
  MongodbOptions,
  MysqlOptions,
  PageRole,
  PostgresOptions,
  RedisOptions,
  ServiceRole,
  SetupCommand,
} from "../common/define.ts";
import {
  composeRoleFields,
  executableClientFields,
  executableRoleFields,
  goClientFields,
  goRoleFields,
  imageRoleFields,
} from "../common/native-roles.ts";

/** The names of all fields of a type. It does not compile if one is missing. */
const fieldsOf = <Type>(fields: Record<keyof Type, 1>): readonly string[] => Object.keys(fields);

const appFields = fieldsOf<App>({
  ...{ description: 1, roles: 1, compose: 1, kubernetes: 1, images: 1, client: 1, ready: 1, setup: 1, connect: 1, operate: 1 },
  ...{ maintenance: 1, status: 1, doesNotTolerate: 1, login: 1, accounts: 1, sign: 1, flows: 1, facts: 1, timeoutMs: 1 },
  isolation: 1,
} as const);
const composeFields = fieldsOf<ComposeOptions>({
  file: 1,
  variables: 1,
  profiles: 1,
  services: 1,
  unharmed: 1,
  readable: 1,
  install: 1,
  ignore: 1,
});
const kubernetesFields = fieldsOf<KubernetesOptions>({
  file: 1,
  chart: 1,
  values: 1,
  release: 1,
  namespace: 1,
  unharmed: 1,
  install: 1,
  ignore: 1,
});
const nodeRoleFields = fieldsOf<AppRole>({
  ...{ entry: 1, env: 1, args: 1, nodes: 1, files: 1, empty: 1, modules: 1, replace: 1, setup: 1, hosts: 1, envFile: 1 },
  persistent: 1,
  expectedExits: 1,
} as const);

/** By the field that shows the kind of a role. The first that it has counts. */
const roleFields: Readonly<Record<string, readonly string[]>> = {
  service: fieldsOf<ServiceRole>({ service: 1, options: 1 }),
  command: fieldsOf<CommandRole>({ command: 1, cwd: 1, ports: 1, env: 1, envFile: 1, nodes: 1, hosts: 1, persistent: 1 }),
  go: goRoleFields,
  executable: executableRoleFields,
  commands: executableRoleFields,
  page: fieldsOf<Omit<PageRole, "nodes" | "hosts">>({ page: 1, profiles: 1, tabs: 1, url: 1, env: 1, replace: 1 }),
  entry: nodeRoleFields,
  image: imageRoleFields,
  services: composeRoleFields,
};

const serviceFields: Readonly<Record<string, readonly string[]>> = {
  postgres: fieldsOf<PostgresOptions>({ sql: 1, setup: 1, extensions: 1, settings: 1, replicas: 1, hosts: 1, persistent: 1 }),
  redis: fieldsOf<RedisOptions>({ appendfsync: 1, replicas: 1, hosts: 1, persistent: 1 }),
  httpStub: fieldsOf<HttpStubOptions>({ responses: 1, effects: 1, idempotencyHeader: 1, hosts: 1, persistent: 1 }),
  smtp: ["hosts", "persistent"],
  mysql: fieldsOf<MysqlOptions>({ database: 1, sql: 1, setup: 1, settings: 1, hosts: 1, persistent: 1 }),
  mongodb: fieldsOf<MongodbOptions>({ setup: 1, hosts: 1, persistent: 1 }),
};
const replicaSetFields = ["replicas", "replicaSet"];

const setupFields = {
  ofNodeRole: ["entry", "args"],
  ofNativeRole: fieldsOf<ExecutableSetup>({ executable: 1, args: 1 }),
  ofDatabase: nodeRoleFields.filter((field) => !["nodes", "hosts", "envFile", "expectedExits"].includes(field)),
  command: fieldsOf<SetupCommand>({ command: 1, cwd: 1, env: 1 }),
};

/** An object of the app file, with its name in messages and the fields that it may have. */
type Part = readonly [whose: string, value: unknown, known: readonly string[]];

function partsOfRole(name: string, role: Readonly<Record<string, unknown>>): Part[] {
  const whose = `the role ${name}`;
  const kind = Object.keys(roleFields).find((field) => field in role);
  // Without a kind, the field that would show it may be the misspelt one.
  if (kind === undefined) return [[whose, role, [...new Set(Object.values(roleFields).flat())]]];
  const own: Part = [whose, role, roleFields[kind]!];
  const ofSetup = `the setup of ${whose}`;
  if (kind !== "service") {
    const known = kind === "entry" ? setupFields.ofNodeRole : setupFields.ofNativeRole;
    return [own, ...[role["setup"]].flat().map((setup): Part => [ofSetup, setup, known])];
  }
  const [service, options] = [String(role["service"]), Object(role["options"]) as Record<string, unknown>];
  // An unknown service and a replica set have messages of their own.
  if (!Object.hasOwn(serviceFields, service) || (service === "mongodb" && replicaSetFields.some((field) => field in options)))
    return [own];
  const { setup } = options;
  const known = "command" in Object(setup) ? setupFields.command : setupFields.ofDatabase;
  return [own, [whose, options, serviceFields[service]!], [ofSetup, setup, known]];
}

/** Another form of the same word, such as `isolate` for `isolation`, differs in too many letters for a slip. */
function suggestionFor(field: string, known: readonly string[]): string {
  const sameStem = known.find((one) => field.length > 5 && one.startsWith(field.slice(0, -1)));
  return didYouMean(closest(field, known) ?? sameStem ?? field, known);
}

/** The sentence for the first unknown field of an app. A value of the wrong type is left to other checks. */
export function findUnknownField(app: Partial<App>): string | undefined {
  const { roles, client, isolation, compose, kubernetes } = app;
  const parts: Part[] = [
    ["the app", app, appFields],
    ["`isolation`", isolation, ["readable"]],
    ["`compose`", compose, composeFields],
    ["`kubernetes`", kubernetes, kubernetesFields],
    ["the client", client, "go" in Object(client) ? goClientFields : executableClientFields],
    ...Object.entries(roles ?? {}).flatMap(([name, role]) => partsOfRole(name, Object(role))),
  ];
  for (const [whose, value, known] of parts) {
    if (typeof value !== "object" || value === null || Array.isArray(value)) continue;
    const unknown = Object.keys(value).find((field) => !known.includes(field));
    if (unknown === undefined) continue;
    const kind = Object.keys(roleFields).find((field) => field in value && known === roleFields[field]);
    if (kind !== undefined && Object.hasOwn(roleFields, unknown))
      return `${whose} has \`${kind}\` and also \`${unknown}\`; remove one of them`;
    return `${whose} has the unknown field \`${unknown}\`; ${suggestionFor(unknown, known)}`;
  }
  return undefined;
}
