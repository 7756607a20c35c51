/** Finds the apps that a scenario describes with `compose` or `kubernetes`, `images` and `connect`, which have no file of their own. */

import { createHash } from "node:crypto";
import { existsSync } from "node:fs";
import { isAbsolute, resolve } from "node:path";
import { variants } from "../../scenario/cases.ts";
import { findRequestProblems } from "../../scenario/servers/http-requests.ts";
import {
  mainFileOf,
  type PlatformApp,
  type PlatformKeys,
  platformKeysOf,
  withPlatformPaths,
} from "../../scenario/servers/platform.ts";
import { readYaml, type Yaml } from "../../scenario/text/yaml.ts";
import { type ExportedModule, exportKey } from "../../scenario/user-files.ts";
import { exportOldFile, type OldFile } from "../old-versions.ts";
import { canonical, placesOf } from "../places.ts";
import { readConnect, readRequests } from "./saved-passwords.ts";

export class PlatformApps {
  /** By the name of each app's module. Paths count from the working directory. */
  readonly apps: Record<string, PlatformApp> = {};
  readonly exported: Record<string, ExportedModule> = {};

  /** Returns the names of a scenario file's apps, by the JSON of their keys. Loading it reports malformed keys. @throws ExportError, PasswordError */
  addScenario(file: string, text: string): Record<string, string> {
    const yaml = /\b(?:compose|kubernetes)["']?\s*:/.test(text) ? readYaml(text) : {};
    const names: Record<string, string> = {};
    for (const { data, origin } of variants(Object("data" in yaml ? yaml.data : {}), () => {})) {
      const current = platformKeysOf(data);
      const old = platformKeysOf(data, data["old"]);
      if (current === undefined || old === undefined) continue;
      const place = `${file}:${(yaml as Yaml).position(origin(["connect"]), "value").line}`;
      // The client needs well-formed requests, and loading the scenario reports the others.
      const { requests } = current;
      if (requests !== undefined && findRequestProblems(requests, current.connect).length > 0) continue;
      const connect =
        current.connect === undefined
          ? undefined
          : { ...readConnect(current.connect, file, place), ...(requests && readRequests(requests, file, place)) };
      for (const keys of [current, old]) names[JSON.stringify(keys)] = this.add({ ...located(file, keys), connect });
      const { git, build } = Object(data["old"]);
      if (typeof git === "string" && git !== "") this.addCommit(names[JSON.stringify(old)]!, git, build && String(build));
    }
    return names;
  }

  /** One file can be several apps, so the name also stands for the other settings. */
  private add(app: PlatformApp): string {
    const keys = { ...app, connect: app.connect?.written, requests: app.connect?.requests };
    const name = `${mainFileOf(keys)}#${createHash("sha256").update(JSON.stringify(keys)).digest("hex").slice(0, 6)}`;
    this.apps[name] ??= app;
    return name;
  }

  /** The compose files and what they mount, or the manifests, come from the commit. Archives are seldom committed, so they do not. */
  private addCommit(name: string, git: string, build: string | undefined): void {
    const app = this.apps[name]!;
    const { compose, images, connect } = app;
    const exportOne = (file: string): OldFile =>
      exportOldFile(resolve(file), { kind: "compose", current: file, file, git, build });
    const { commit, isUnchanged, notes, folder } = exportOne(mainFileOf(app));
    const move = (file: string): string => canonical(exportOne(file).path);
    const moved = compose
      ? { compose: { ...compose, file: compose.file.map(move), readable: [...(compose.readable ?? []), folder] } }
      : withPlatformPaths(app, move);
    this.exported[exportKey(name, git, build)] = {
      name: this.add({ ...moved, images, connect }),
      commit,
      isUnchanged,
      notes,
    };
  }
}

/** All paths count from the same folder as the first one. */
function located(file: string, keys: PlatformKeys): PlatformApp {
  const { compose, images } = keys;
  const bases = placesOf(file, ".");
  const first = [...(compose?.file ?? [mainFileOf(keys)]), ...images].find((path) => !isAbsolute(path)) ?? ".";
  const base = bases.find((folder) => existsSync(resolve(folder, first))) ?? bases[0]!;
  const move = (path: string): string => (isAbsolute(path) ? path : canonical(resolve(base, path)));
  return { ...withPlatformPaths(keys, move), images: images.map(move) };
}
