/** Chooses the container platform that an app's settings name. */

import type { PlatformSettings } from "../../scenario/values/platform.ts";
import { Composition } from "./compose/composition.ts";
import { connectableServices } from "./compose/connectable.ts";
import type { Connectable, Platform } from "./containers/platform.ts";
import type { HostedApp } from "./hosted-app.ts";
import { connectablePods } from "./kubernetes/connectable.ts";
import { PodPlatform } from "./kubernetes/platform.ts";

/** @throws ImageError */
export function platformOf({ settings: { compose, kubernetes }, images }: NonNullable<HostedApp["platform"]>): Platform {
  return compose ? new Composition(compose, images) : new PodPlatform(kubernetes, images);
}

/** @throws ImageError */
export function connectableOf({ compose, kubernetes }: PlatformSettings): Connectable {
  return compose ? connectableServices(compose) : connectablePods(kubernetes);
}
