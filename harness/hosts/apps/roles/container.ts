/** A role whose nodes run containers: pods, services of a compose file, or a role with `image`. */

import type { BundledApp } from "../bundled-app.ts";
import { loadServiceRole } from "../compose/service-node.ts";
import type { HostedNativeRole } from "../hosted-app.ts";
import { PodPlatform } from "../kubernetes/platform.ts";
import { loadPodRole } from "../kubernetes/pod-node.ts";
import type { RoleHost } from "./role-host.ts";

export function loadContainerRole(app: BundledApp, role: HostedNativeRole): RoleHost {
  return app.platform instanceof PodPlatform ? loadPodRole(app, app.platform) : loadServiceRole(app, role);
}
