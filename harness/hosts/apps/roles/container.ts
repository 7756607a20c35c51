/** A role whose nodes run containers: pods, services of a compose file, or a role with `image`. */

import { loadServiceRole } from "../../containers/compose/service-node.ts";
import { PodPlatform } from "../../containers/kubernetes/platform.ts";
import { loadPodRole } from "../../containers/kubernetes/pod-node.ts";
import type { BundledApp } from "../bundled-app.ts";
import type { HostedNativeRole } from "../hosted-app.ts";
import type { RoleHost } from "./role-host.ts";

export function loadContainerRole(app: BundledApp, role: HostedNativeRole): RoleHost {
  return app.platform instanceof PodPlatform ? loadPodRole(app, app.platform) : loadServiceRole(app, role);
}
