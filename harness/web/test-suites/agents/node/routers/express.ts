/** The routes of Express 4 and 5, and so of NestJS, from what the router assigns to a request. */

import type { IncomingMessage } from "node:http";
import { onAssignment } from "../hooks.ts";
import { declareRoute, findRouteWith } from "./routes.ts";

interface Route {
  readonly path: unknown;
  readonly methods?: Readonly<Record<string, boolean>>;
}

interface Layer {
  readonly route?: Route;
  readonly handle?: Router;
  /** Express 4. */
  readonly regexp?: RegExp & { readonly fast_slash?: boolean };
  readonly keys?: readonly { readonly name: string }[];
  /** Express 5. Only its later versions keep the path. */
  readonly slash?: boolean;
  readonly rawPath?: unknown;
  readonly matchers?: readonly ((path: string) => false | { readonly path: string })[];
}

type Router = { readonly stack?: readonly Layer[] };
type Application = { readonly parent?: Application; readonly _router?: Router; readonly router?: Router; path?(): string };
type Request = IncomingMessage & { readonly app?: Application; readonly params?: Readonly<Record<string, unknown>> };

/** The mount paths that requests have taken: by the pattern, one part of a URL that has matched it. */
const mounts = new Map<string, string>();
/** How many mount paths were known when the routes of an application were listed. */
const listed = new WeakMap<Application, number>();

function mountPathsOf({ regexp, keys = [], slash, rawPath, matchers = [] }: Layer): unknown[] {
  if (slash === true || regexp?.fast_slash === true) return [""];
  if (rawPath !== undefined) return [rawPath].flat();
  if (regexp === undefined)
    return [...mounts]
      .filter(([, part]) => matchers.some((match) => (match(part) || undefined)?.path === part))
      .map(([path]) => path);
  let nth = 0;
  const path = regexp.source
    .replace(/^\^|\\\/\?\(\?=\\\/\|\$\)$/g, "")
    .replace(/\(\?:(\\\/)?\(\[\^\\?\/\]\+\?\)\)/g, (_, lead = "") => `${lead}:${keys[nth++]?.name}`)
    .replace(/\\([/.-])/g, "$1");
  return /[\\()|^$]/.test(path) ? [] : [path];
}

function declareAll({ stack }: Router, prefix: string, above: readonly unknown[] = []): void {
  if (!Array.isArray(stack) || above.includes(stack)) return;
  for (const layer of stack as readonly Layer[]) {
    const { route, handle } = layer;
    const methods = Object.keys(route?.methods ?? {}).filter((method) => method !== "_all");
    for (const path of [route?.path].flat()) if (typeof path === "string") declareRoute(methods, prefix + path);
    if (handle?.stack === undefined) continue;
    for (const path of mountPathsOf(layer)) if (typeof path === "string") declareAll(handle, prefix + path, [...above, stack]);
  }
}

/** A mounted application is hidden from its parent, so its routes are known only after a request to it. */
function declareApplication(app: Application | undefined): void {
  if (typeof app?.path !== "function" || listed.get(app) === mounts.size) return;
  listed.set(app, mounts.size);
  // In Express 4, reading `router` throws.
  declareAll(("lazyrouter" in app ? app._router : app.router) ?? {}, app.path());
  declareApplication(app.parent);
}

/** Replaces the segments that are values of parameters. The last parameters are the router's own. */
function patternOfPart(part: string, params: Request["params"]): string {
  const unused = Object.entries(params ?? {});
  const segments = part.split("/").reverse();
  const named = segments.map((segment) => {
    const at = unused.findLastIndex(([, value]) => value === segment || encodeURIComponent(String(value)) === segment);
    return at < 0 || segment === "" ? segment : `:${unused.splice(at, 1)[0]![0]}`;
  });
  return named.reverse().join("/");
}

/** Called before the app gets a request. */
export function observeExpress(request: Request): void {
  if (/^(?:HEAD|OPTIONS)$/.test(request.method ?? "")) return;
  const patterns = new Map([["", ""]]);
  let base = "";
  onAssignment<string | undefined>(request, "baseUrl", (url = "") => {
    if (typeof url !== "string") return;
    if (!patterns.has(url)) {
      const part = url.slice(base.length);
      const pattern = patternOfPart(part, request.params);
      mounts.set(pattern, part);
      patterns.set(url, patterns.get(base) + pattern);
    }
    base = url;
  });
  onAssignment<Route | undefined>(request, "route", (route) => {
    const [{ app }, prefix, paths] = [request, patterns.get(base), [route?.path].flat()];
    const depth = (path: unknown): number =>
      String(path)
        .replace(/\?.*|\/$/s, "")
        .split("/").length;
    const path = paths.find((one) => depth(one) === depth(request.url)) ?? paths[0];
    if (typeof app?.path !== "function") return;
    findRouteWith(request, () => {
      declareApplication(app);
      return typeof path === "string" ? prefix + path : undefined;
    });
  });
}
