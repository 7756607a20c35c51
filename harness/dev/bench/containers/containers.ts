/** The containers of a compose file on the engine for tests, and the faults that they can get. */

import { execFileSync } from "node:child_process";
import { renameSync, rmSync } from "node:fs";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import type { Interruption } from "../../../planner/servers/reactive/disruptions/interruptions.ts";
import type { Engine } from "../../testing/docker/engine.ts";
import { image, subnet } from "./system.ts";
import { nowUs } from "./waiting.ts";

interface Inspection {
  readonly State: { readonly StartedAt: string; readonly FinishedAt: string };
  readonly NetworkSettings: { readonly Networks: Record<string, { readonly IPAddress: string }> };
}

const project = "bench";
const network = `${project}_default`;
const volumeOf = (service: string): string => `/var/lib/docker/volumes/${project}_${service}/_data`;
const pathOf = (service: string): string => `/containers/${project}-${service}-1`;

export class Containers {
  readonly services: readonly string[];
  /** Each period lasts from when containers were due to start until the last of them ran. */
  readonly starts: Interruption[] = [];
  private readonly engine: Engine;
  private readonly addresses = new Map<string, string>();

  /** The engine must have the image, and its folder the compose file. */
  constructor(engine: Engine, services: readonly string[]) {
    this.engine = engine;
    this.services = services;
  }

  /** Starts all containers with empty volumes. Each volume is an ext4 file system on a loop device. */
  async up(): Promise<void> {
    await this.create(this.services);
    for (const service of this.services) {
      execFileSync("/sbin/mkfs.ext4", ["-q", "-b", "4096", this.diskOf(service), "400M"]);
      await this.mount(service);
    }
    // This container keeps the bridge up while all servers are down, as that of an app would.
    const place = ["--network", network, "--ip", `${subnet}.200`];
    await this.engine.docker("run", "--detach", "--pull", "never", "--name", "idle", ...place, image, "sleep", "1d");
    await this.start(this.services, nowUs());
  }

  async down(): Promise<void> {
    await this.engine.docker("rm", "--force", "idle");
    await this.compose("down", "--timeout", "0");
    await this.engine.inside("umount", ...this.services.map(volumeOf));
    for (const service of this.services) rmSync(this.diskOf(service));
  }

  logs(): Promise<string> {
    return this.compose("--ansi", "never", "logs", "--timestamps");
  }

  isRunning(service: string): boolean {
    return this.addresses.has(service);
  }

  /** @throws Error if the container is stopped, since Docker does not resolve its name then */
  addressOf(service: string): string {
    const address = this.addresses.get(service);
    if (!address) throw new Error(`${service} has no address`);
    return address;
  }

  async send(verb: "pause" | "unpause" | "stop" | "kill" | "start", service: string): Promise<void> {
    await this.engine.request("POST", `${pathOf(service)}/${verb}`);
  }

  /** Returns when the last of their processes ended, in µs. */
  async end(verb: "stop" | "kill", services: readonly string[]): Promise<number> {
    const endOne = async (service: string): Promise<number> => {
      await this.send(verb, service);
      this.addresses.delete(service);
      return Date.parse((await this.inspect(service)).State.FinishedAt);
    };
    return 1_000 * Math.max(...(await Promise.all(services.map(endOne))));
  }

  /** Starts them together at `dueUs`, or at once if that has passed. */
  async start(services: readonly string[], dueUs: number): Promise<void> {
    await sleep(Math.max(0, dueUs - nowUs()) / 1_000);
    const startOne = async (service: string): Promise<number> => {
      await this.send("start", service);
      const { State, NetworkSettings } = await this.inspect(service);
      this.addresses.set(service, NetworkSettings.Networks[network]!.IPAddress);
      return Date.parse(State.StartedAt);
    };
    const startedMs = await Promise.all(services.map(startOne));
    this.starts.push({ fromUs: dueUs, toUs: 1_000 * Math.max(...startedMs) });
  }

  /** Gives these services new containers, and does not start them. */
  async create(services: readonly string[]): Promise<void> {
    await this.compose("up", "--no-start", "--no-deps", "--force-recreate", "--pull", "never", ...services);
  }

  /**
   * Lets the bridge forward packets only among the others, whichever address this service gets.
   * Clients are on the bridge itself, and still reach it. Returns the function that ends this.
   */
  async cutOff(service: string): Promise<() => Promise<unknown>> {
    const { engine } = this;
    const others = this.services.filter((other) => other !== service).map((other) => this.addressOf(other));
    const commands = [
      "echo 1 > /proc/sys/net/bridge/bridge-nf-call-iptables",
      `iptables -t mangle -A FORWARD -s ${others} -d ${others} -j ACCEPT`,
      "iptables -t mangle -A FORWARD -j DROP",
    ];
    await engine.inside("sh", "-ec", commands.join("\n"));
    return () => engine.inside("iptables", "-t", "mangle", "-F", "FORWARD");
  }

  /** Kills all containers, and drops what has not reached their disks. Returns when they stood still, in µs. */
  async cutPower(): Promise<number> {
    const { engine, services } = this;
    await Promise.all(services.map((service) => this.send("pause", service)));
    const cutUs = nowUs();
    // The file behind a loop device has only the blocks that the file system has written.
    const disks = services.map((service) => this.diskOf(service));
    await Promise.all(disks.map((disk) => engine.inside("cp", disk, `${disk}.cut`)));
    await this.end("kill", services);
    await engine.inside("umount", ...services.map(volumeOf));
    for (const disk of disks) renameSync(`${disk}.cut`, disk);
    await Promise.all(services.map((service) => this.mount(service)));
    return cutUs;
  }

  private diskOf(service: string): string {
    return join(this.engine.folder, `${service}.disk`);
  }

  private async mount(service: string): Promise<void> {
    await this.engine.inside("mount", "-o", "loop", this.diskOf(service), volumeOf(service));
  }

  private async inspect(service: string): Promise<Inspection> {
    return JSON.parse(await this.engine.request("GET", `${pathOf(service)}/json`));
  }

  private compose(...args: string[]): Promise<string> {
    return this.engine.docker("compose", "-p", project, "-f", join(this.engine.folder, "compose.yaml"), ...args);
  }
}
