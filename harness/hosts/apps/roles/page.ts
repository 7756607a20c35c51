/** A role that is a page in a simulated browser. Only an app that has one loads this file. */

import { resolve } from "node:path";
import { BrowserRun } from "../../browser/browser-run.ts";
import { publicVariables } from "../../browser/bundle/project.ts";
import { withPage } from "../../browser/page-process.ts";
import type { PageRole } from "../../common/define.ts";
import { readEnvFile } from "../../common/env-files.ts";
import { withSecretsLearned } from "../../common/run-secrets.ts";
import type { BundledApp } from "../bundled-app.ts";
import type { HostedRole } from "../hosted-app.ts";
import { nodeOf } from "./node.ts";
import type { RoleHost } from "./role-host.ts";

export function loadPageRole(app: BundledApp, role: HostedRole): RoleHost {
  const image = app.emptyDisk;
  const { base } = role.page!.env;
  const ofFiles = publicVariables(
    role.secretFiles.map((file) => readEnvFile(resolve(app.root, file))),
    role.page!.env,
  );
  return {
    openBrowsers: (...args) => new BrowserRun(...args),
    releaseOn(ctx, fromScenario, version) {
      const { env } = app.definition.roles[role.name] as PageRole;
      const options = {
        ...app.machineOptions,
        program: app.programOf(role.program),
        env: () =>
          withSecretsLearned({
            ...(base && { BASE_URL: base }),
            ...ofFiles,
            ...(typeof env === "function" ? env(nodeOf(ctx)) : env),
            ...fromScenario,
          }),
        image,
        entry: role.entry,
        url: role.page!.url,
        neededVariables: role.page!.env.defined,
        version,
      };
      return {
        image,
        machineOptions: (ofRun) => withPage(ofRun.browsers!, { ...options, ...ofRun }),
        setup: undefined,
        firstDisk: () => image,
      };
    },
  };
}
