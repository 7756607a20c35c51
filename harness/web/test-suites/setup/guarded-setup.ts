/**
 * Without isolation, only variables lead the set-up command to seedquake's databases, and it may override them. Node.js and Python
 * processes are stopped from within before they use another server. Any other process is stopped when its connection is noticed.
 */

import { existsSync, readFileSync } from "node:fs";
import { delimiter, join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import type { Child } from "../../../hosts/live/supervisor/child.ts";
import type { Order } from "../order.ts";
import { serverLister } from "./held-servers.ts";
import { type ForeignServer, type SetupSettings, setupVariable } from "./settings.ts";

const scanEveryMs = 5;
const advice =
  "make it take the address from DATABASE_URL or from a variable that you name, as in --env 'APP_DB_URL={postgres.url}', and check that no .env file overrides it";

/** The error for a set-up command that has succeeded without seedquake's databases. */
export const neverConnected = `--setup never connected to seedquake's databases, so it may have changed a database of your own, and the tests were not run; ${advice}. If it needs no database, run it before seedquake instead`;

export class SetupGuard {
  private readonly settings: SetupSettings;

  /** `folder`: a temporary one. `ports`: those of seedquake's databases. */
  constructor(folder: string, ports: readonly number[]) {
    this.settings = { ports, file: join(folder, "setup-refusals") };
  }

  /** The environment in which Node.js and Python load their guards. */
  environment(env: NodeJS.ProcessEnv, agents: Order["agents"]): NodeJS.ProcessEnv {
    return {
      ...env,
      [setupVariable]: JSON.stringify(this.settings),
      NODE_OPTIONS: [`--require ${JSON.stringify(agents.nodeSetup)}`, env["NODE_OPTIONS"]].filter(Boolean).join(" "),
      PYTHONPATH: [agents.python, env["PYTHONPATH"]].filter(Boolean).join(delimiter),
    };
  }

  /** Returns when the command, which must have been started, has ended. @throws if it was stopped because of another database server */
  async watch(command: Child): Promise<void> {
    const { ports, file } = this.settings;
    const list = serverLister();
    // A guard creates the file a moment before it writes to it.
    const refusal = (): string => (existsSync(file) ? readFileSync(file, "utf8").split("\n", 1)[0]! : "");
    let seen: ForeignServer | undefined;
    while (command.pid !== undefined && seen === undefined && refusal() === "") {
      const held = (await list(command.pid)).find(
        ({ service, address, port }) => service && !(/^(?:127\.0\.0\.1|\[::1\]):/.test(address) && ports.includes(port!)),
      );
      if (held === undefined) await sleep(scanEveryMs);
      else seen = { kind: held.service!, address: held.address };
    }
    await command.kill();
    const line = refusal();
    if (line !== "") {
      const { kind, address } = JSON.parse(line) as ForeignServer;
      throw new Error(
        `--setup was stopped before it could use the ${kind} server at ${address}, which is not seedquake's; ${advice}`,
      );
    }
    if (seen !== undefined)
      throw new Error(
        `--setup was stopped, because it had connected to the ${seen.kind} server at ${seen.address}, which is not seedquake's; it may have changed data there already; ${advice}`,
      );
  }
}
