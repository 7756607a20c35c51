/** Decides whether an app has devices, and which of its roles keep their data only in memory. */

import type { App } from "../../common/define.ts";
import { BundleError } from "../../nodejs/modules/bundle.ts";
import { volatileRolesOf } from "../check-fields.ts";
import type { HostedApp } from "../hosted-app.ts";

/** They are called in the process of a client. */
const fieldsOfClients = ["ready", "setup", "status", "maintenance"] as const;

/** `name`: that of the app. @throws BundleError */
export function devicesOf(name: string, app: App, roles: HostedApp["roles"]): Pick<HostedApp, "hasDevices" | "volatileRoles"> {
  const first = roles[0]!;
  const hasDevices = "nodeUse" in first && (app.operate ?? app.connect ?? app.client) === undefined;
  const field = fieldsOfClients.find((one) => app[one] !== undefined);
  if (hasDevices && field !== undefined)
    throw new BundleError(
      `${name}: \`${field}\` is for the clients of \`operate\`, but the operations of this app go to runNode in the role ${first.name}; remove it, and wait or log in inside the function that runNode gets`,
    );
  const volatileRoles = volatileRolesOf(name, app.roles);
  return { ...(hasDevices && { hasDevices }), ...(volatileRoles.length > 0 && { volatileRoles }) };
}
