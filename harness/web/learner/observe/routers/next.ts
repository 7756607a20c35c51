/** Reads the API routes of Next.js from the manifests of its build. */

import { existsSync, readFileSync } from "node:fs";
import { join } from "node:path";
import type { RawRoute } from "../adapter.ts";

/** The manifests name no methods, so each route is listed with all, and the app refuses those that it lacks. */
export function nextRoutes(project: string): RawRoute[] {
  const keysOf = (name: string): string[] => {
    const file = join(project, ".next/server", name);
    return existsSync(file) ? Object.keys(JSON.parse(readFileSync(file, "utf8")) as object) : [];
  };
  const handlers = keysOf("app-paths-manifest.json").filter((key) => key.endsWith("/route") && !/\.\w+\/route$/.test(key));
  const pages = keysOf("pages-manifest.json").filter((key) => /^\/api(?:\/|$)/.test(key));
  return [...handlers.map((key) => key.slice(0, -"/route".length)), ...pages].map((path) => ({
    method: "ALL",
    path: path
      .replace(/\/\([^/]*\)/g, "")
      .replace(/\[+\.\.\.[^/]*/g, "*")
      .replace(/\[(\w+)\]/g, ":$1"),
  }));
}
