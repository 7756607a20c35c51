/**
 * A real Docker engine for tests and benchmarks. It has namespaces of its own and no link to another
 * network, so it cannot pull. It ends with the process that has started it, and leaves nothing behind.
 */

import { execFile, spawn } from "node:child_process";
import { once } from "node:events";
import { chmodSync, cpSync, existsSync, mkdirSync, mkdtempSync, readFileSync, realpathSync, writeFileSync } from "node:fs";
import { request } from "node:http";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { text } from "node:stream/consumers";
import { setTimeout as sleep } from "node:timers/promises";
import { promisify } from "node:util";
import { namespaces, whyNoEngine } from "./namespaces.ts";
import { checkout, installTree } from "./tree.ts";

const systemPath = "/usr/sbin:/usr/bin:/sbin:/bin";
const startTimeoutMs = 300_000;
const maxLogLength = 4_000;

/** It overrides every setting that could select another engine. */
const dockerScript = `#!/bin/sh
folder=\${0%/bin/docker}
unset DOCKER_CONTEXT DOCKER_TLS DOCKER_TLS_VERIFY DOCKER_CERT_PATH BUILDX_BUILDER BUILDKIT_HOST
export DOCKER_HOST="unix://$folder/docker.sock" DOCKER_CONFIG="$folder/client"
exec "$folder/client/docker" "$@"
`;
/** seedquake tries Podman if Docker lacks an image. */
const podmanScript = '#!/bin/sh\necho "Cannot connect to Podman: tests hide it" >&2\nexit 125\n';

async function outputOf(program: string, args: readonly string[]): Promise<string> {
  const { stdout } = await promisify(execFile)(program, args, { env: { PATH: systemPath }, maxBuffer: 2 ** 28 });
  return stdout.trim();
}

/** A handle on a running engine. Each method that returns a promise rejects it if the command fails. */
export class Engine {
  /** It is removed with the engine. Bind mounts work only for paths inside it. */
  readonly folder: string;

  constructor(folder: string) {
    this.folder = folder;
  }

  /** With these variables, `docker` is the client of this engine, and `podman` fails. */
  get env(): { readonly PATH: string; readonly DOCKER_HOST: string } {
    return { PATH: `${this.folder}/bin:${process.env["PATH"]}`, DOCKER_HOST: `unix://${this.folder}/docker.sock` };
  }

  /** This is the first process of its namespaces, for `nsenter --target`. */
  get pid(): string {
    return readFileSync(join(this.folder, "pid"), "utf8");
  }

  /** Returns the output of a command of Docker's client. */
  docker(...args: string[]): Promise<string> {
    return outputOf(join(this.folder, "bin/docker"), args);
  }

  /** Returns the output of a program of the engine's tree, which runs in the engine's namespaces. */
  inside(...command: string[]): Promise<string> {
    return outputOf("nsenter", ["--target", this.pid, ...namespaces, ...command]);
  }

  /** Stops dockerd with SIGTERM and starts it again, as a reboot does. It resolves when the engine responds. */
  async restartDaemon(): Promise<void> {
    const mark = join(this.folder, "restart");
    writeFileSync(mark, "");
    await this.inside("sh", "-c", "kill $(cat /run/docker.pid)");
    const untilMs = Date.now() + startTimeoutMs;
    while (existsSync(mark) || (await this.request("GET", "/_ping").catch(String)) !== "OK") {
      if (Date.now() > untilMs) throw new Error("the Docker engine did not restart");
      await sleep(100);
    }
  }

  /** Returns the body of a response of Docker's API, which is faster than starting the client. */
  async request(method: "GET" | "POST", path: string): Promise<string> {
    const socketPath = join(this.folder, "docker.sock");
    const [response] = await once(request({ socketPath, method, path, agent: false }).end(), "response");
    const body = await text(response);
    if (response.statusCode >= 300) throw new Error(`${method} ${path}: status ${response.statusCode} ${body}`);
    return body;
  }
}

export interface StartedEngine extends Engine {
  /** Resolves when its processes, mounts, cgroup and folder are gone. */
  stop(): Promise<void>;
}

/** The programs are copied, because an ordinary user may be unable to reach the tree. */
function installClient(tree: string, folder: string): void {
  chmodSync(folder, 0o755);
  cpSync(join(tree, "usr/bin/docker"), join(folder, "client/docker"));
  const compose = "cli-plugins/docker-compose";
  cpSync(join(tree, "usr/libexec/docker", compose), join(folder, "client", compose));
  mkdirSync(join(folder, "bin"));
  writeFileSync(join(folder, "bin/docker"), dockerScript, { mode: 0o755 });
  writeFileSync(join(folder, "bin/podman"), podmanScript, { mode: 0o755 });
}

/**
 * Starts an engine without any image, which root and the members of `group` may use. It needs a build.
 * @throws Error with the reason of `whyNoEngine`, or with the engine's log if it does not start
 */
export async function startEngine(group = 0): Promise<StartedEngine> {
  const obstacle = whyNoEngine();
  if (obstacle !== undefined) throw new Error(`no Docker engine can run here, because ${obstacle}`);
  const tree = installTree();
  const folder = realpathSync(mkdtempSync(join(tmpdir(), "seedquake-engine-")));
  const program = join(checkout, "dist/harness/dev/testing/docker/supervisor.js");
  // It has its own process group, so that it outlives a signal to ours.
  const supervisor = spawn(process.execPath, [program, folder, tree, String(group)], {
    detached: true,
    env: { PATH: systemPath },
    stdio: ["pipe", "ignore", "pipe"],
  });
  let log = "";
  supervisor.stderr.on("data", (chunk) => {
    log = (log + chunk).slice(-maxLogLength);
  });
  const closed = once(supervisor, "close");
  async function stop(): Promise<void> {
    supervisor.stdin.destroy();
    const [status] = await closed;
    if (status !== 0) throw new Error(`the supervisor of the Docker engine has failed:\n${log}`);
  }
  const engine = new Engine(folder);
  try {
    installClient(tree, folder);
    const untilMs = Date.now() + startTimeoutMs;
    while ((await engine.request("GET", "/_ping").catch(String)) !== "OK") {
      if (supervisor.exitCode !== null || Date.now() > untilMs) throw new Error(`the Docker engine did not start:\n${log}`);
      await sleep(100);
    }
  } catch (error) {
    await stop();
    throw error;
  }
  return Object.assign(engine, { stop });
}
