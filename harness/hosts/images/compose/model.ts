/** The keys of a compose file that are simulated, in the form that `docker compose config` prints. Any other key is refused. */

import { z } from "zod";
import { ImageError, UnsupportedError } from "../error.ts";
import { HarmlessKeys } from "../unread-keys.ts";

const text = z.string().optional();
const flag = z.boolean().optional();
const number = z.number().optional();
const texts = z.array(z.string()).nullish();
const numeral = z.union([z.string(), z.number()]);
const mapOf = <T extends z.ZodType>(value: T) => z.record(z.string(), value).default({});

/** An object with these keys, and with `ignored` ones. A note lists those of the latter that are not among `harmlessKeys`. */
function keys<Shape extends z.ZodRawShape>(shape: Shape, ignored = ""): z.ZodObject<Shape, z.core.$strict> {
  const others = Object.fromEntries(ignored.split(/\s+/).map((key) => [key, z.unknown().optional()]));
  return z.strictObject({ ...others, ...shape } as Shape);
}

/** These keys limit resources, which the simulation does not measure. A note lists those that are used. */
const limits = `mem_limit mem_reservation memswap_limit mem_swappiness cpus cpu_count cpu_shares cpu_quota cpu_period cpuset
  cpu_percent cpu_rt_period cpu_rt_runtime blkio_config storage_opt shm_size pids_limit oom_score_adj oom_kill_disable`;

/** These keys set up a real kernel and engine. A program that needs one of their privileges gets an error that reports name. A note lists them. */
const kernelSettings = `cap_add cap_drop privileged security_opt sysctls userns_mode cgroup cgroup_parent device_cgroup_rules runtime isolation
  mac_address dns_opt`;

export const harmlessKeys: HarmlessKeys = new HarmlessKeys(
  {
    "Compose has applied them before the file is read": "profiles env_file label_file",
    "the images exist already": "build pull_policy",
    "the clients are inside the network, which has no way out": "ports expose internal attachable",
    "they only describe something": "version labels annotations secrets.name configs.name",
    "they concern the terminal, the log files or the editing of sources": "attach logging develop",
    "a bind mount is a copy": "consistency create_host_path selinux propagation",
    "only Swarm reads them": "deploy.mode placement rollback_config restart_policy.delay restart_policy.window",
  },
  { "networks.driver": "bridge", "ipam.driver": "default", enable_ipv4: "true" },
);

/** These keys are accepted, but `ignore` can remove them too. */
const ignorable = [...kernelSettings.split(/\s+/), "post_start", "pre_stop", "dns", "dns_search"];

const sharesNamespace = "each container is a machine of its own; run the programs that need each other in one service";

/** What to do about the keys without which a cluster usually does not work. */
export const remedies: Readonly<Record<string, string>> = {
  network_mode:
    "each container has its own address; remove the key in a second file under `compose`, and give the servers each other's service names in place of localhost",
  pid: sharesNamespace,
  ipc: sharesNamespace,
  volumes_from: "list those volumes under `volumes` of the service",
  "volumes.volume.subpath": "use a volume of its own for that folder",
  external_links: "add that container to the file as a service",
  devices: "let the server use a file in a volume",
  provider: "replace it with a service that has an image",
  use_api_socket: "there is no engine; leave the service out with `compose.services`, and do its work in another way",
  external: "give it a `file` or an `environment`",
  "networks.ipv6_address": "use `ipv4_address` or the service's name",
};

const mount = keys(
  {
    type: z.enum(["bind", "volume", "tmpfs"]),
    source: text,
    target: z.string(),
    read_only: flag,
    bind: keys({}, "create_host_path selinux propagation").optional(),
    volume: keys({ nocopy: flag }, "labels").optional(),
  },
  "consistency tmpfs",
);
const grant = keys({ source: z.string(), target: text, uid: text, gid: text, mode: numeral.optional() });
const condition = z.enum(["service_started", "service_healthy", "service_completed_successfully"]);
const times = { interval: text, timeout: text, start_period: text, start_interval: text };

const hook = keys(
  { command: z.array(z.string()).min(1), user: text, working_dir: text, environment: mapOf(z.string().nullable()) },
  "privileged",
);
/** Compose leaves out a limit of 0. */
const ulimit = z.union([z.number(), z.object({ soft: number, hard: number })]);

const restartPolicy = keys({ condition: text, max_attempts: number }, "delay window");

const service = keys(
  {
    image: text,
    build: z.unknown().optional(),
    platform: text,
    entrypoint: texts,
    command: texts,
    environment: mapOf(z.string().nullable()),
    working_dir: text,
    user: text,
    group_add: z.array(numeral).optional(),
    init: flag,
    restart: text,
    stop_signal: text,
    read_only: flag,
    healthcheck: keys({ test: texts, disable: flag, retries: number, ...times }).optional(),
    depends_on: mapOf(keys({ restart: flag, condition, required: flag })),
    hostname: text,
    domainname: text,
    container_name: text,
    links: texts,
    extra_hosts: texts,
    networks: mapOf(
      keys({ aliases: texts, ipv4_address: text, priority: number }, "gw_priority mac_address driver_opts").nullable(),
    ),
    network_mode: z.enum(["bridge", "default", "none"]).optional(),
    dns: texts,
    dns_search: texts,
    ipc: z.enum(["private", "shareable", "host"]).optional(),
    pid: z.literal("host").optional(),
    ulimits: z.record(z.string(), ulimit).optional(),
    post_start: z.array(hook).optional(),
    pre_stop: z.array(hook).optional(),
    stop_grace_period: text,
    volumes: z.array(mount).default([]),
    tmpfs: texts,
    secrets: z.array(grant).default([]),
    configs: z.array(grant).default([]),
    labels: mapOf(z.string()),
    stdin_open: flag,
    tty: flag,
    scale: number,
    deploy: keys(
      { replicas: number, resources: z.looseObject({}).optional(), restart_policy: restartPolicy.optional() },
      "mode placement labels update_config rollback_config",
    ).optional(),
  },
  `ports expose logging profiles pull_policy env_file label_file annotations attach develop ${limits} ${kernelSettings}`,
);

const ipam = keys({ config: z.array(keys({ subnet: text }, "gateway ip_range aux_addresses")).optional() }, "driver");
const content = keys({ file: text, content: text, environment: text }, "name labels");
export const project = keys(
  {
    name: z.string(),
    services: mapOf(service),
    networks: mapOf(
      keys(
        { name: text, ipam: ipam.optional() },
        "driver driver_opts external internal attachable labels enable_ipv4 enable_ipv6",
      ),
    ),
    volumes: mapOf(keys({ name: text, driver: z.literal("local").optional() }, "labels external")),
    secrets: mapOf(content),
    configs: mapOf(content),
  },
  "version",
);

export type Project = z.infer<typeof project>;
export type Service = z.infer<typeof service>;
export type Condition = z.infer<typeof condition>;

/** The keys with which a service limits its resources. */
export function limitsOf(one: Service): string[] {
  const hasResources = Object.keys(one.deploy?.resources ?? {}).length > 0;
  const ulimits = Object.keys(one.ulimits ?? {}).flatMap((name) => (name === "nofile" ? [] : `ulimits.${name}`));
  return [...ulimits, ...limits.split(/\s+/).filter((key) => key in one), ...(hasResources ? ["deploy.resources"] : [])];
}

/** The keys that are accepted without effect, although a program might notice them under Docker. */
export function settingsWithoutEffect(parsed: Project): string[] {
  const services = Object.values(parsed.services);
  const unread = harmlessKeys.othersIn(project, parsed).map((path) => path.join(".").replace(/^services\./, ""));
  const keys = [...new Set(unread)].filter((key) => !limits.split(/\s+/).includes(key));
  keys.push(...(["dns", "ipc", "pid"] as const).filter((key) => services.some((one) => one[key])));
  if (services.some((one) => one.network_mode === "none")) keys.push("network_mode: none");
  return keys;
}

/** `refused`: who uses each key. */
function refusal(refused: ReadonlyMap<string, ReadonlySet<string>>): ImageError {
  const uses = [...refused].map(([key, owners]) => `\`${key}\` of ${[...owners].join(", ")}`);
  const advice = [...refused.keys()].flatMap((key) => (Object.hasOwn(remedies, key) ? `For \`${key}\`: ${remedies[key]}` : []));
  const others = [...refused.keys()].filter((key) => !Object.hasOwn(remedies, key));
  if (others.length > 0)
    advice.push(
      `If the test does not depend on ${others.join(", ")}, add ignore: ${JSON.stringify(others)} to the settings under \`compose\``,
    );
  const remedied = [...refused.keys()].filter((key) => !others.includes(key));
  return new UnsupportedError([`the simulation does not support ${uses.join("; ")}`, ...advice].join(". "), others, remedied);
}

/** Docker forwards the names that it does not know to `dns`. That only matters if one of the services answers there. @throws ImageError */
function checkNameServers({ services }: Project): void {
  const addresses = Object.values(services).flatMap(({ networks }) => Object.values(networks).map((one) => one?.ipv4_address));
  const [name] = Object.entries(services).find(([, { dns }]) => dns?.some((server) => addresses.includes(server))) ?? [];
  if (name !== undefined)
    throw new ImageError(
      `the simulation does not forward names to the service under \`dns\` of the service ${name}; remove the key, and list those names under \`aliases\` or \`extra_hosts\``,
    );
}

/** `docker compose config` accepts a relative path in a container, but the engine does not create that container. @throws ImageError */
function checkMountTargets({ services }: Project): void {
  for (const [name, { volumes, tmpfs }] of Object.entries(services)) {
    for (const [key, targets] of Object.entries({ volumes: volumes.map(({ target }) => target), tmpfs: tmpfs ?? [] })) {
      const index = targets.findIndex((target) => !target.startsWith("/"));
      if (index >= 0)
        throw new ImageError(
          `expected an absolute path in the container in entry ${index + 1} of \`${key}\` of the service ${name}, found a relative one, which Docker refuses; begin it with a slash`,
        );
    }
  }
}

function pathsOf(issue: z.core.$ZodIssue): PropertyKey[][] {
  return issue.code === "unrecognized_keys" ? issue.keys.map((key) => [...issue.path, key]) : [issue.path];
}

/** Removes extensions and the keys in `ignore` from `data`, and checks the rest. No message has a value. @throws ImageError */
export function parseProject(data: unknown, ignore: readonly string[]): Project {
  const services: Record<string, unknown>[] = Object.values(Object(data).services ?? {});
  for (const one of services) {
    for (const key of ignorable) if (ignore.includes(key)) delete one[key];
    // A single service has nobody to share the host's address with.
    if (services.length === 1 && one["network_mode"] === "host") delete one["network_mode"];
  }
  const refused = new Map<string, Set<string>>();
  for (const path of project.safeParse(data).error?.issues.flatMap(pathsOf) ?? []) {
    const names = path.filter((step) => typeof step === "string");
    const key = names.slice(names.length > 2 ? 2 : 0).join(".");
    const owner = names.length > 2 ? `the ${names[0]!.slice(0, -1)} ${names[1]}` : "the file";
    const parent = path.slice(0, -1).reduce((at, step) => Object(at)[step], data);
    const isHarmless = names.at(-1)?.startsWith("x-") || Object(parent)[path.at(-1)!] === false;
    if (isHarmless || ignore.includes(key)) delete Object(parent)[path.at(-1)!];
    else refused.set(key, (refused.get(key) ?? new Set<string>()).add(owner));
  }
  if (refused.size > 0) throw refusal(refused);
  const { data: parsed, error } = project.safeParse(data);
  if (parsed === undefined) throw new ImageError(`\`${error.issues[0]!.path.join(".")}\` cannot be ignored; change the file`);
  if (Object.keys(parsed.services).length === 0) throw new ImageError("expected at least one service, found none");
  checkNameServers(parsed);
  checkMountTargets(parsed);
  return parsed;
}
