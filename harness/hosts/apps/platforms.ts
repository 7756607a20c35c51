/** Chooses the container platform that an app's settings name. */

import type { PlatformSettings } from "../../scenario/servers/platform.ts";
import type { Connectable, Platform } from "../containers/common/platform.ts";
import { Composition } from "../containers/compose/composition.ts";
import { connectableServices } from "../containers/compose/connectable.ts";
import { connectablePods } from "../containers/kubernetes/connectable.ts";
import { PodPlatform } from "../containers/kubernetes/platform.ts";
import type { HostedApp } from "./hosted-app.ts";

/** @throws ImageError */
export function platformOf({ settings: { compose, kubernetes }, images }: NonNullable<HostedApp["platform"]>): Platform {
  return compose ? new Composition(compose, images) : new PodPlatform(kubernetes, images);
}

/** @throws ImageError */
export function connectableOf({ compose, kubernetes }: PlatformSettings): Connectable {
  return compose ? connectableServices(compose) : connectablePods(kubernetes);
}
