/** Replaces the keys `compose` or `kubernetes`, `images` and `connect` of a scenario by the app that was made of them. */

import type { Variant } from "../cases.ts";
import { matchSchema } from "../problems/match-schema.ts";
import type { Report } from "../problems/problems.ts";
import { isMarkedExplicit } from "../stored/format.ts";
import { connectSchema } from "./compose.ts";
import { findRequestProblems, httpRequestFields, httpRequestKeys } from "./http-requests.ts";
import { keysSchema, platformKeysOf, platformSchema } from "./platform.ts";

const ownKeys = platformSchema.extend({ connect: connectSchema.optional() });
const allKeys = keysSchema.extend({ old: ownKeys.optional() });
const needsPlatform = 'this needs "compose" or "kubernetes" in the scenario';

/** `names`: the modules of the scenario's file. Undefined after an error. */
export function withPlatformApp(variant: Variant, names: Readonly<Record<string, string>>, report: Report): Variant | undefined {
  const { compose, kubernetes, images, connect, ...rest } = variant.data;
  const requestKey = httpRequestKeys.find((one) => one in rest);
  const data = Object.fromEntries(Object.entries(rest).filter(([key]) => !(key in httpRequestFields)));
  const { compose: oldCompose, kubernetes: oldKubernetes, images: oldImages, ...old } = Object(data["old"]);
  // A counterexample repeats `connect` there.
  if (isMarkedExplicit(data) && old.connect === connect) for (const key of ["connect", ...httpRequestKeys]) delete old[key];
  const hasOldApp = [oldCompose, oldKubernetes, oldImages].some((value) => value !== undefined);
  const here: Report = (at, ...more) => report(variant.origin(at), ...more);
  const refuse = (key: string, message: string): undefined => void here([key], "either-or", message, "key");
  if (compose === undefined && kubernetes === undefined) {
    if (connect !== undefined) return refuse("connect", `${needsPlatform}; an app has "connect" in its own file`);
    if (requestKey !== undefined) return refuse(requestKey, `${needsPlatform}; an app sends its requests in \`operate\``);
    if (images === undefined && !hasOldApp) return variant;
    return refuse(images === undefined ? "old" : "images", `${needsPlatform}; an app names its images in its own file`);
  }
  const [key, other] = compose === undefined ? ["kubernetes", "compose"] : ["compose", "kubernetes"];
  const rival = ["protocol", "app", "program", other].find((one) => variant.data[one] !== undefined);
  if (rival !== undefined)
    return refuse(key, `a scenario has either "${key}" or "${rival}", found both; an app has "${key}" in its own file`);
  if (Object(data["old"])[other] !== undefined)
    return refuse("old", `expected both versions to have "${key}", found "${other}" in the old one`);
  if (matchSchema(allKeys, variant.data, [], here, () => undefined) === undefined) return undefined;
  const keys = platformKeysOf(variant.data);
  const problems = keys?.requests === undefined ? [] : findRequestProblems(keys.requests, keys.connect);
  for (const [at, message] of problems) here(at, "wrong-value", message, "key");
  if (problems.length > 0) return undefined;
  const nameOf = (changes?: unknown): string | undefined => names[JSON.stringify(platformKeysOf(variant.data, changes))];
  return {
    ...variant,
    data: { ...data, app: nameOf(), ...(hasOldApp && { old: { app: nameOf(data["old"]), ...old } }) },
  };
}
