/** Finds the script behind the URL of a worker: among those that were bundled with its page, in a blob, or in the URL itself. */

import { createHash } from "node:crypto";
import { endRun } from "../../nodejs/builtins/refused.ts";
import type { PackedProgram, PackedWorker } from "../../nodejs/modules/bundle.ts";
import { Code } from "../../nodejs/modules/code.ts";
import { blobAt } from "../apis/blob-urls.ts";
import { runBundle } from "../bundle/run.ts";
import { publicFolderOf } from "../bundle/urls.ts";
import { importedScriptAt, siteScriptAt } from "../network/site-files.ts";
import type { PageLoad } from "../page-load.ts";
import type { WorkerScope } from "./load.ts";
import { runPlainScript } from "./plain-script.ts";

/** By the path of a URL. */
export type WorkerScripts = NonNullable<PackedProgram["workers"]>;

type Run = (scope: WorkerScope, type: "classic" | "module") => unknown;

export interface WorkerScript {
  /** It differs for different code. */
  readonly hash: string;
  /** The version of the site from which it comes. */
  readonly site: Code;
  /** The URLs of the scripts that it has imported so far. */
  readonly imported: Set<string>;
  /** Call it in the worker. */
  load(load: PageLoad): Run | Promise<Run>;
}

/** A thread compiles each bundle once. */
const compiled = new WeakMap<PackedProgram, Code>();

function runnerOf(packed: PackedWorker, load: PageLoad): Run {
  if ("error" in packed) endRun(load.app, packed.error);
  if ("text" in packed) return (scope, type) => runPlainScript(scope, packed.text, packed.file, type, packed.map);
  if (!compiled.has(packed.program)) compiled.set(packed.program, new Code(packed.program, []));
  const isServedAsItIs = packed.isCopied || load.site!.packed.site?.urls !== undefined;
  return (scope, type) => {
    const file = packed.program.entry.slice("/app/".length);
    if (type === "classic" && packed.isModule && isServedAsItIs)
      endRun(
        scope.load.app,
        `${file} is a module, which a browser cannot load as a classic script; start it with { type: "module" }`,
      );
    const ownEnv = (): object =>
      (Object(Reflect.get(scope.scriptHost.globals, "process")).env as object | undefined) ??
      endRun(scope.load.app, `the worker ${file} reads process.env, which a browser lacks; remove that, or test the build`);
    return runBundle(compiled.get(packed.program)!, { ...scope.scriptHost, ownEnv: isServedAsItIs ? ownEnv : undefined });
  };
}

function textOfData({ href }: URL): string {
  const comma = href.indexOf(",");
  const body = decodeURIComponent(href.slice(comma + 1));
  return href.slice(0, comma).endsWith(";base64") ? Buffer.from(body, "base64").toString() : body;
}

/** `served`: what the site has at the path of the URL. */
function required(load: PageLoad, url: URL, served: PackedWorker | undefined): PackedWorker {
  if (url.protocol === "data:") {
    const text = textOfData(url);
    return { text, file: "data-url.js", hash: createHash("sha256").update(text).digest("hex") };
  }
  if (served !== undefined && url.origin === load.url.origin) return served;
  const advice = `write new URL("./worker.js", import.meta.url), or the whole path of a file in ${publicFolderOf(load.site!.packed)}`;
  const name = url.protocol === "blob:" ? "a blob" : url.href;
  return endRun(load.app, `a worker needs the script ${name}, which is not among the page's files; ${advice}`);
}

/** Ends the run without a verdict if there is no such script, since a real server may have it. `own`: the version that asks. */
export function findScript(from: PageLoad, url: URL, own = from.site!): WorkerScript {
  // The page may revoke the URL as soon as it has made the worker.
  const blob = blobAt(url);
  if (blob !== undefined) {
    const load = async (): Promise<Run> => {
      const text = await blob.text();
      return (scope, type) => runPlainScript(scope, text, "blob-url.js", type);
    };
    return { hash: url.href, site: own, imported: new Set(), load };
  }
  const served = from.run.deployment.find(own, url, siteScriptAt);
  const packed = required(from, url, served?.found);
  const run = runnerOf(packed, from);
  return { hash: packed.hash, site: served?.version ?? own, imported: new Set(), load: () => run };
}

/**
 * For a shared worker or a service worker, whose URL decides whether two versions have one worker. A build writes variables into a script,
 * but not those in code that it drops, and only the project's own bundler knows which code that is. So the run ends without a verdict.
 */
export function requireSameVariables(load: PageLoad, url: URL): void {
  const { deployment } = load.run;
  const name = deployment.changedVariableAt(url);
  if (name === undefined) return;
  const file = deployment.withoutHash(url).pathname.split("/").at(-1)!;
  const advice = "build both versions, and name their output in `page`";
  endRun(
    load.app,
    `the versions of the worker ${file} differ only in the value of ${name}, so a build may give them one URL or two; ${advice}`,
  );
}

/** One argument of `importScripts`. A service worker is installed together with the scripts that it imports. */
export function importScript(scope: WorkerScope, { site, imported }: WorkerScript, url: URL): void {
  imported.add(url.href);
  const { load } = scope;
  const served =
    load.worker!.kind === "service"
      ? importedScriptAt(site, load.run.deployment.withoutHash(url).pathname)
      : load.run.deployment.find(load.site!, url, importedScriptAt)?.found;
  runnerOf(required(load, url, served), load)(scope, "classic");
}
