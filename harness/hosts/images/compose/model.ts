/** The keys of a compose file that are simulated, in the form that `docker compose config` prints. Any other key is refused. */

import { z } from "zod";
import { ImageError } from "../error.ts";

const text = z.string().optional();
const flag = z.boolean().optional();
const number = z.number().optional();
const texts = z.array(z.string()).nullish();
const numeral = z.union([z.string(), z.number()]);
const mapOf = <T extends z.ZodType>(value: T) => z.record(z.string(), value).default({});

/** An object with these keys, and with `ignored` ones, which change nothing that a program in the simulation could notice. */
function keys<Shape extends z.ZodRawShape>(shape: Shape, ignored = ""): z.ZodObject<Shape, z.core.$strict> {
  const others = Object.fromEntries(ignored.split(/\s+/).map((key) => [key, z.unknown().optional()]));
  return z.strictObject({ ...others, ...shape } as Shape);
}

/** These keys limit resources, which the simulation does not measure. A note lists those that are used. */
const limits = `ulimits mem_limit mem_reservation memswap_limit mem_swappiness cpus cpu_count cpu_shares cpu_quota cpu_period cpuset
  shm_size pids_limit oom_score_adj oom_kill_disable`;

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
    depends_on: mapOf(keys({ condition, required: flag }, "restart")),
    hostname: text,
    domainname: text,
    container_name: text,
    links: texts,
    extra_hosts: texts,
    networks: mapOf(keys({ aliases: texts, ipv4_address: text }, "priority gw_priority").nullable()),
    network_mode: z.literal("bridge").optional(),
    volumes: z.array(mount).default([]),
    tmpfs: texts,
    secrets: z.array(grant).default([]),
    configs: z.array(grant).default([]),
    labels: mapOf(z.string()),
    stdin_open: flag,
    tty: flag,
    scale: number,
    deploy: keys(
      { replicas: number, resources: z.looseObject({}).optional() },
      "mode placement labels restart_policy update_config rollback_config",
    ).optional(),
  },
  `ports expose logging stop_grace_period profiles pull_policy env_file label_file annotations attach develop ${limits}`,
);

const ipam = keys({ config: z.array(keys({ subnet: text }, "gateway ip_range aux_addresses")).optional() }, "driver");
const content = keys({ file: text, content: text, environment: text }, "name labels");
const project = keys(
  {
    name: z.string(),
    services: mapOf(service),
    networks: mapOf(keys({ name: text, ipam: ipam.optional() }, "driver driver_opts external internal attachable labels")),
    volumes: mapOf(keys({ name: text, driver: z.literal("local").optional() }, "labels")),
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
  return [...limits.split(/\s+/).filter((key) => key in one), ...(hasResources ? ["deploy.resources"] : [])];
}

function pathsOf(issue: z.core.$ZodIssue): PropertyKey[][] {
  return issue.code === "unrecognized_keys" ? issue.keys.map((key) => [...issue.path, key]) : [issue.path];
}

/** Removes extensions and the keys in `ignore` from `data`, and checks the rest. No message has a value. @throws ImageError */
export function parseProject(data: unknown, ignore: readonly string[]): Project {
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
  if (refused.size > 0) {
    const uses = [...refused].map(([key, owners]) => `\`${key}\` of ${[...owners].join(", ")}`);
    throw new ImageError(
      `the simulation does not support ${uses.join("; ")}. If the test does not depend on that, add ignore: ${JSON.stringify([...refused.keys()])} to the settings under \`compose\``,
    );
  }
  const { data: parsed, error } = project.safeParse(data);
  if (parsed === undefined) throw new ImageError(`\`${error.issues[0]!.path.join(".")}\` cannot be ignored; change the file`);
  if (Object.keys(parsed.services).length === 0) throw new ImageError("expected at least one service, found none");
  return parsed;
}
