/** Decides the command line, the working directory and the environment of each program in an app's live run. */

import { existsSync, mkdirSync } from "node:fs";
import { homedir } from "node:os";
import { join, resolve } from "node:path";
import type { AppNode, AppRole, SetupCommand } from "../../../common/define.ts";
import { readEnvFile } from "../../../common/env-files.ts";
import type { Whereabouts } from "../../inside/routes.ts";
import { isStub } from "../../stubs.ts";
import type { Launch } from "../child.ts";
import { copyProgram } from "../folders.ts";
import { findProgram } from "../programs.ts";
import type { Release, RunContext } from "./context.ts";
import type { AppNetwork } from "./network.ts";

type Environment = Launch["env"];

export class Launches {
  private readonly run: RunContext;
  private readonly network: AppNetwork;

  constructor(run: RunContext, network: AppNetwork) {
    this.run = run;
    this.network = network;
  }

  /** Copies a program under Node into `folder`. `key` names its entry: the role, or "ROLE setup". */
  launchOf(
    release: Release,
    node: AppNode,
    folder: string,
    key: string,
    fields: Omit<AppRole, "entry">,
    more: Environment = {},
  ): Launch {
    const main = copyProgram(release.files.entries[key]!, release.files, folder);
    // The folders of a simulated machine.
    const moved = (text: string): string =>
      text.replace(/^(file:|sqlite:)?(?=\/(?:data|app|tmp)(?:\/|$))/, (scheme) => scheme + folder);
    const env = Object.entries({ ...more, ...this.envOf(release, node, fields) }).map(([name, value]) => [
      name,
      value && moved(value),
    ]);
    const args = key === node.role || "DATABASE_URL" in more ? (fields.args ?? []) : [];
    const observations = isStub(Object(fields).entry) ? undefined : this.run.files.observations;
    const own = this.underNode(node.id, folder, { NODE_ENV: "production", ...Object.fromEntries(env) }, observations);
    return { command: [process.execPath, main, ...args.map(moved)], cwd: join(folder, "app"), env: own };
  }

  envOf<Node extends AppNode>(
    release: Release,
    node: Node,
    fields: { readonly env?: Environment | ((node: Node) => Environment); readonly envFile?: string },
  ): Environment {
    const { env, envFile } = fields;
    const filed = envFile === undefined ? {} : readEnvFile(resolve(release.files.from, envFile));
    return { ...filed, ...(typeof env === "function" ? env(node) : env), ...release.env };
  }

  /** Nothing but PATH comes from our own environment, where real credentials and proxies may be. */
  plainEnv(id: string, folder: string): Environment {
    // With a new home folder, `go run` would download and compile everything at each start. A sandbox mounts the modules read-only.
    const go = this.network.isolated && {
      GOMODCACHE: process.env["GOMODCACHE"] ?? join(homedir(), "go/pkg/mod"),
      GOCACHE: join(this.run.files.kept, "go-build"),
    };
    return { PATH: process.env["PATH"], HOME: folder, TMPDIR: join(folder, "tmp"), TZ: "UTC", HOSTNAME: id, ...go };
  }

  /** The environment of a program under Node, which preloads the guard on its addresses. */
  underNode(id: string, folder: string, env: Environment, observations?: string): Environment {
    for (const name of ["app", "data"]) mkdirSync(join(folder, name), { recursive: true });
    const where: Whereabouts = { id, folder, routes: this.network.guarded.get(id)!, control: this.network.control, observations };
    const preloads = ["live-preload.cjs", ...(observations === undefined ? [] : ["live-observer.cjs"])];
    const required = preloads.map((file) => `--require ${JSON.stringify(join(__dirname, file))}`).join(" ");
    const NODE_OPTIONS = `${required} ${env["NODE_OPTIONS"] ?? ""}`;
    return { ...this.plainEnv(id, folder), ...env, NODE_OPTIONS, SEEDQUAKE_NODE: JSON.stringify(where) };
  }

  folderOf({ files }: Release, whose: string, cwd: string | undefined): string | undefined {
    const folder = cwd === undefined ? undefined : resolve(files.from, String(cwd));
    if (folder !== undefined && !existsSync(folder))
      throw new Error(`${whose} starts in ${folder}, which does not exist; \`cwd\` counts from the file that defines the app`);
    return folder;
  }

  /** A setup command runs as a part of the app, so it gets the folder and the variables of the first role with `command`. */
  setupLaunchOf(release: Release, { id, role }: AppNode, { command, cwd, env }: SetupCommand, server: Environment): Launch {
    const whose = `the setup of the role ${role}`;
    const first = this.run.spec.servers.find((one) => "command" in this.run.app.roles[one.role]!);
    const inherited =
      first &&
      (release === this.run.releases.old
        ? this.run.supervisor.child(first.id).launch
        : this.run.supervisor.launchers.get(first.id)!("new"));
    const place = this.run.supervisor.folderOf(`${id}.setup`);
    const [program, ...args] = command.map(String);
    return {
      command: [findProgram(whose, program!, release.files.from), ...args],
      cwd: this.folderOf(release, whose, cwd) ?? inherited?.cwd ?? place,
      env: { ...this.plainEnv(id, place), ...server, ...inherited?.env, ...env, ...release.env },
    };
  }
}
