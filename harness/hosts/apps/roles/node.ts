/** A role that is a Node.js program. */

import type { MachineContext } from "../../../sim/servers/machine.ts";
import type { AppNode, AppRole } from "../../common/define.ts";
import { indexOfNode } from "../../common/hosts.ts";
import { peersOf } from "../../common/peers.ts";
import { withSecretsLearned } from "../../common/run-secrets.ts";
import { usualFolders } from "../../machine/disk/folders.ts";
import { makeImage } from "../../machine/disk/image.ts";
import { warnOfMissed } from "../../nodejs/diagnostics/missed.ts";
import { type NodeMachineOptions, withNode } from "../../nodejs/node-process.ts";
import { makeSetups } from "../../simulated-databases/migration.ts";
import type { BundledApp } from "../bundled-app.ts";
import type { HostedRole } from "../hosted-app.ts";
import type { RoleHost } from "./role-host.ts";

export function loadNodeRole(app: BundledApp, role: HostedRole): RoleHost {
  const image = makeImage(usualFolders, [...app.filesOf(role), ...app.secretFilesOf(role)]);
  const fromFile = app.variablesOf(role);
  const afterSetup = makeSetups();
  return {
    releaseOn(ctx, fromScenario) {
      const { env, args, expectedExits } = app.definition.roles[role.name] as AppRole;
      const options: NodeMachineOptions = {
        ...app.machineOptions,
        program: app.programOf(role.program),
        env: () => ({
          ...fromFile,
          ...withSecretsLearned({ ...(typeof env === "function" ? env(nodeOf(ctx)) : env), ...fromScenario }),
        }),
        image,
        facts: app.definition.facts,
        ...(args !== undefined && { argv: withSecretsLearned(args) }),
        entry: role.entry,
        expectedExits,
        missed: warnOfMissed(role.name, app.root, app.from),
      };
      const setup = role.setup && { ...options, ...role.setup, program: app.programOf(role.setup.program) };
      return {
        image,
        machineOptions: (ofRun) => withNode(ctx.id, { ...options, ...ofRun }),
        setup: setup && { fingerprint: setup.fingerprint, launcher: (ofRun) => withNode(ctx.id, { ...setup, ...ofRun }).launch },
        firstDisk: () => (setup === undefined ? image : afterSetup(ctx, setup)),
      };
    },
  };
}

export function nodeOf(ctx: MachineContext): AppNode {
  const index = indexOfNode(ctx.id, [...ctx.nodes(ctx.role), ...ctx.spares]);
  return { id: ctx.id, role: ctx.role, index, ...peersOf(ctx), nodes: (role) => ctx.nodes(role) };
}
