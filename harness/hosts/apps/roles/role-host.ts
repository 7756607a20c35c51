/** The interface of the kinds of role. Each kind has a file in this folder, and a line in `index.ts`. */

import type { Version } from "../../../sim/model/rollout.ts";
import type { MachineContext } from "../../../sim/servers/machine.ts";
import type { BrowserRun } from "../../browser/browser-run.ts";
import type { Platform } from "../../containers/common/platform.ts";
import type { Server } from "../../simulated-databases/service.ts";
import type { Environment } from "../bundled-app.ts";
import type { RoleRelease } from "../upgrades/release.ts";

/** One role of one version of an app, with its files loaded. It has either `releaseOn` or `server`. */
export interface RoleHost {
  /** How the user's program runs on one node. `env`: what the scenario adds. @throws CannotHostError */
  releaseOn?(
    ctx: MachineContext,
    env: Environment,
    version: Version,
    toleratesRecreation: boolean,
    otherVersion?: Platform,
  ): RoleRelease | undefined;
  /** For a page: creates the browsers of a run, which all such roles and their versions share. */
  openBrowsers?(...args: ConstructorParameters<typeof BrowserRun>): BrowserRun;
  /** The server that seedquake provides. */
  readonly server?: Server;
}
