/** The rows that restart and recreate a service, and restart policies, compared with Compose on a real engine. */

import { execFile } from "node:child_process";
import { join } from "node:path";
import { promisify } from "node:util";
import { afterAll, beforeAll, beforeEach, describe, expect, it } from "vitest";
import { type StartedEngine, startEngine } from "../../../dev/testing/docker/engine.ts";
import { whyNoEngine } from "../../../dev/testing/docker/namespaces.ts";
import { leftDownByReboot } from "../../apps/lifetime/restarts.ts";
import type { Service } from "../../images/compose/model.ts";
import { shellFiles, writeArchive } from "../../images/testing/build.ts";
import { composeProject, report, script } from "../common/testing/compose-project.ts";
import { restartPolicyOf, restartPolicyProblem } from "./restart-policy.ts";

const { folder, write, describe: describeProject, seedquake } = composeProject();

/** A web server that tells the service "log" when it has started, is ready and stops. */
function server(name: string, dependsOn: object, more: object = {}): object {
  const lines = `tell() { until echo ${name}-$1 | nc log 80; do sleep 0.1; done; }
    rm -f /tmp/index.html; trap 'tell stops; sleep 0.5; exit' TERM; tell starts
    ${name === "api" ? "sleep 2; tell ready;" : ""} touch /tmp/index.html; httpd -f -h /tmp & wait`;
  return script(lines, { depends_on: { log: { condition: "service_started" }, ...dependsOn }, ...more });
}

/** The first start has so many events. */
const startEvents = 7;

/** In the simulation, "log" reports the later events as soon as it has `count` of them. */
function stack(version: number, count = 999) {
  const later = `$(tail -n +${startEvents + 1} /tmp/events)`;
  const log = script(`touch /tmp/events; nc -ll -p 80 -e sh -c 'head -1 >> /tmp/events' &
    until [ $(wc -l < /tmp/events) -ge ${startEvents + count} ]; do sleep 0.5; done; ${report(`events ${later}`)}; wait`);
  const healthcheck = { test: "test -e /tmp/index.html", interval: "500ms", retries: 100 };
  const services = {
    log,
    api: server("api", {}, { healthcheck, environment: { VERSION: version }, deploy: { replicas: 2 } }),
    front: server("front", { api: { condition: "service_healthy", restart: true } }),
    edge: server("edge", { front: { condition: "service_started", restart: true } }),
    plain: server("plain", { api: { condition: "service_started" } }),
  };
  return { name: "test", services };
}

/** Containers that stop or start together do so in any order. So do the start of one and the stop of its dependent. */
function phasesOf(events: readonly string[]): string[] {
  const phases: string[][] = [];
  const kindOf = (event = ""): string => (event.startsWith("api") || phases.length < 2 ? event.split("-")[1]! : "dependent");
  for (const event of events) {
    if (kindOf(event) === kindOf(phases.at(-1)?.[0] ?? "none-none")) phases.at(-1)!.push(event);
    else phases.push([event]);
  }
  return phases.map((phase) => phase.sort().join(" "));
}

describe("a real Docker engine", () => {
  const obstacle = whyNoEngine();
  let engine: StartedEngine;
  beforeEach(({ skip }) => skip(obstacle !== undefined, obstacle));
  beforeAll(async () => {
    if (obstacle !== undefined) return;
    engine = await startEngine();
    const archive = join(engine.folder, "shell.tar");
    await writeArchive(archive, [{ name: "shell:latest", layers: [shellFiles()] }]);
    await engine.docker("load", "--input", archive);
  }, 600_000);
  afterAll(() => engine?.stop());

  /** The engine's own Compose, 2.26, still recreates every dependent. */
  async function compose(file: object, ...args: string[]): Promise<string> {
    write("real.yaml", JSON.stringify(file));
    const env = { ...engine.env, DOCKER_CONFIG: join(engine.folder, "client") };
    return (await promisify(execFile)("docker-compose", ["--file", "real.yaml", ...args], { cwd: folder, env })).stdout;
  }

  async function realEvents(): Promise<string[]> {
    return (await engine.docker("exec", "test-log-1", "cat", "/tmp/events")).split("\n");
  }

  it.each([
    ["persistence", 1, ["restart", "api"], 10],
    ["recreation", 2, ["up", "--detach"], 8],
  ])("stops and starts the same containers in the same order as the row for %s", async (feature, version, command, count) => {
    await compose(stack(1), "up", "--detach", "--force-recreate", "--timeout", "0");
    await expect.poll(realEvents).toHaveLength(startEvents);
    await compose(stack(version), ...command);
    await expect.poll(realEvents).toHaveLength(startEvents + count);
    const real = (await realEvents()).slice(startEvents);
    await compose(stack(1), "down", "--timeout", "0");

    describeProject(stack(1, count), {
      compose: { file: "./compose.yaml", unharmed: ["log", "front", "edge", "plain"] },
      connect: "http://front/",
      workload: undefined,
      supports: [feature],
      faults: ["tolerated"],
    });
    const { said } = await seedquake();
    const simulated = /"events ([^"]*)"/.exec(said)?.[1]?.split(/\s+/) ?? [said];
    expect(phasesOf(simulated)).toEqual(phasesOf(real));
  });

  it("starts the same containers after a reboot, without waiting for their dependencies", async () => {
    const stops = { clean: ["exit 0", 0], failing: ["exit 3", 3], killed: ["", undefined] } as const;
    const policies = [undefined, "no", "always", "unless-stopped", "on-failure", "on-failure:2"];
    const all = policies.flatMap((restart, i) =>
      Object.entries(stops).map(([stop, [action, code]]) => ({ name: `${stop}${i}`, restart, action, code })),
    );
    const services = all.map(({ name, restart, action }) => {
      const keys = { restart, stop_grace_period: "1s", network_mode: "none", depends_on: name === "clean0" ? [] : ["clean0"] };
      return [name, script(`trap '${action}' TERM; sleep 9999 & wait`, keys)];
    });
    const file = { name: "reboot", services: Object.fromEntries(services) };
    await compose(file, "up", "--detach");
    await engine.restartDaemon();
    const returning = all.filter(({ restart, code }) => !leftDownByReboot(restartPolicyOf({ restart } as Service), code));
    const running = async () => (await compose(file, "ps", "--services", "--status", "running")).trim().split("\n").sort();
    await expect.poll(running).toEqual(returning.map(({ name }) => name).sort());
    await compose(file, "down", "--timeout", "0");
  });

  it.each([
    { restart: "always", deploy: { restart_policy: { delay: "1s" } } },
    { restart: "always", deploy: { restart_policy: { condition: "none" } } },
    { deploy: { restart_policy: { condition: "any" } } },
    { deploy: { restart_policy: { condition: "on-failure", max_attempts: 2 } } },
    { deploy: { restart_policy: { condition: "any", max_attempts: 2 } } },
    { deploy: { restart_policy: { max_attempts: 2 } } },
  ])("gets the same policy from %j", async (keys) => {
    const service = keys as unknown as Service;
    const created = compose({ name: "policy", services: { a: script("true", keys) } }, "create", "--force-recreate");
    if (restartPolicyProblem("a", service) !== undefined) return expect(created).rejects.toThrow("maximum retry count");
    await created;
    const real = JSON.parse(await engine.docker("inspect", "--format", "{{json .HostConfig.RestartPolicy}}", "policy-a-1"));
    const { after, maxRestarts = 0 } = restartPolicyOf(service);
    const names = { "any exit": "always", failure: "on-failure", "no exit": "no" };
    expect({ Name: names[after], MaximumRetryCount: maxRestarts }).toEqual(real);
  });
});
