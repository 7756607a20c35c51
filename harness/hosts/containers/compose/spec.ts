/** One container of a service, with what Docker does around its first process. */

import type { NodeId } from "../../../protocol.ts";
import { usualGraceUs } from "../../../sim/model/fault-target.ts";
import type { ImageSettings, ListedImage } from "../../images/archive.ts";
import type { Condition, Service } from "../../images/compose/model.ts";
import type { Names } from "../../images/compose/names.ts";
import { hostnamesOf, type Instance } from "../../images/compose/topology.ts";
import { ImageError } from "../../images/error.ts";
import type { FileTree } from "../../images/file-tree.ts";
import type { Credentials } from "../../syscalls/container.ts";
import type { ContainerSpec, Startup } from "../common/spec.ts";
import { accountOf, type ProcessSettings, startupOf } from "../common/startup.ts";
import { restartPolicyOf } from "./restart-policy.ts";

export interface HealthCheck {
  readonly argv: readonly string[];
  readonly intervalMs: number;
  readonly timeoutMs: number;
  readonly startPeriodMs: number;
  readonly startIntervalMs: number;
  readonly retries: number;
}

/** A command under `post_start` or `pre_stop`. `env` is added to that of the container, and null removes a variable. */
export interface Hook {
  readonly argv: readonly string[];
  readonly env: Readonly<Record<string, string | null>>;
  readonly directory: string | undefined;
  readonly credentials: Credentials;
}

/** What Docker does for a service besides running its first process. */
export interface Lifecycle {
  readonly health: HealthCheck | undefined;
  readonly postStart: readonly Hook[];
  readonly preStop: readonly Hook[];
  readonly graceMs: number;
}

export interface ServiceSpec extends ContainerSpec, Instance, Lifecycle {
  readonly dependsOn: readonly (readonly [node: NodeId, condition: Condition, isRequired: boolean])[];
  /** What other containers wait for. */
  readonly awaitedAs: readonly Condition[];
  readonly hasCommands: boolean;
  /** What it can resolve, if it is from a compose file. */
  readonly names?: Names;
  /** Set if this id is its host name. */
  readonly containerId?: string;
  /** Stands for the files that `tree` adds to the image. */
  readonly stamp: string;
}

/** Whether it starts again even after it has succeeded. */
export function isRepeated({ service, awaitedAs }: ServiceSpec, testsService: boolean): boolean {
  const { after } = restartPolicyOf(testsService ? service : { restart: service.restart });
  return after === "any exit" && !awaitedAs.includes("service_completed_successfully");
}

export function hasFixedAddress({ service }: ServiceSpec): boolean {
  return Object.values(service.networks).some((network) => network?.ipv4_address !== undefined);
}

/** The same for the containers that can get each other's addresses. Undefined if it keeps its own. */
export function addressPoolOf(spec: ServiceSpec): string | undefined {
  const networks = Object.keys(spec.service.networks);
  return hasFixedAddress(spec) || networks.length === 0 ? undefined : networks.sort().join();
}

/** The default of fs.nr_open. */
const maxOpenFiles = 2 ** 20;
const unitsMs: Readonly<Record<string, number>> = { h: 3_600_000, m: 60_000, s: 1_000, ms: 1, µs: 1e-3, us: 1e-3, ns: 1e-6 };

/** `text`: a duration as Go prints it, such as "1m30s". `ns`: the image's. 0 if neither is set. */
function msOf(text: string | undefined, ns: number | null | undefined): number {
  const parts = [...(text ?? "").matchAll(/([\d.]+)([mµun]s|[hms])/g)];
  return parts.reduce((sum, [, count, unit]) => sum + Number(count) * unitsMs[unit!]!, 0) || Math.max(0, ns ?? 0) / 1e6;
}

function healthCheckOf({ healthcheck: own = {} }: Service, { Healthcheck: inherited }: ImageSettings): HealthCheck | undefined {
  const [form = "NONE", ...test] = own.test ?? inherited?.Test ?? [];
  if (own.disable === true || form === "NONE" || test.length === 0) return undefined;
  return {
    argv: form === "CMD" ? test : ["/bin/sh", "-c", ...test],
    intervalMs: msOf(own.interval, inherited?.Interval) || 30_000,
    timeoutMs: msOf(own.timeout, inherited?.Timeout) || 30_000,
    startPeriodMs: msOf(own.start_period, inherited?.StartPeriod),
    startIntervalMs: msOf(own.start_interval, inherited?.StartInterval) || 5_000,
    retries: own.retries || inherited?.Retries || 3,
  };
}

function settingsOf(instance: Instance): ProcessSettings {
  const { name, service } = instance;
  return {
    name,
    entrypoint: service.entrypoint,
    command: service.command,
    environment: service.environment,
    directory: service.working_dir,
    user: service.user,
    furtherGroups: service.group_add ?? [],
    stopSignal: service.stop_signal,
    hostname: hostnamesOf(instance)[0]!,
    hasInit: service.init === true,
    hasInput: service.stdin_open === true || service.tty === true,
  };
}

function openFilesOf({ name, service }: Instance): Startup["openFiles"] {
  const { nofile } = service.ulimits ?? {};
  if (nofile === undefined) return undefined;
  const written = typeof nofile === "number" ? [nofile, nofile] : [nofile.soft ?? 0, nofile.hard ?? 0];
  const [soft, hard] = written.map((limit) => (limit < 0 ? maxOpenFiles : Math.min(limit, maxOpenFiles))) as [number, number];
  if (soft > 0 && soft <= hard) return [soft, hard];
  throw new ImageError(
    `expected a soft limit from 1 to the hard limit in \`ulimits.nofile\` of ${name}, found ${written.join(" and ")}`,
  );
}

function hooksOf(instance: Instance, listed: Service["post_start"], image: ListedImage, tree: FileTree): Hook[] {
  const { service } = instance;
  return (listed ?? []).map(({ command, environment, user, working_dir: directory }) => {
    const { credentials, home } = accountOf({ ...settingsOf(instance), user: user || service.user }, image, tree);
    const hasOwnHome = "HOME" in service.environment || image.settings.Env?.some((line) => line.startsWith("HOME=")) === true;
    const env = { ...(!hasOwnHome && { HOME: home }), ...environment };
    return { argv: command, env, directory: directory && tree.resolve(directory), credentials };
  });
}

/** `keepsEmpty`: see `argvOf`. @throws ImageError */
export function processOf(
  instance: Instance,
  image: ListedImage,
  tree: FileTree,
  keepsEmpty = false,
): Lifecycle & Pick<ContainerSpec, "startup" | "hasReadOnlyRoot"> {
  const { service } = instance;
  const startup = startupOf(settingsOf(instance), image, tree, keepsEmpty);
  return {
    startup: { ...startup, openFiles: openFilesOf(instance) ?? startup.openFiles },
    hasReadOnlyRoot: service.read_only === true,
    health: healthCheckOf(service, image.settings),
    postStart: hooksOf(instance, service.post_start, image, tree),
    preStop: hooksOf(instance, service.pre_stop, image, tree),
    graceMs: service.stop_grace_period === undefined ? usualGraceUs / 1_000 : msOf(service.stop_grace_period, 0),
  };
}
