/** Checks a role with `page`, and bundles its script. */

import { statSync } from "node:fs";
import { dirname, relative, resolve } from "node:path";
import { bundleScript } from "../browser/bundle/build.ts";
import { isHtml, readHtmlPage } from "../browser/bundle/html.ts";
import { envFilesIn } from "../browser/bundle/project.ts";
import { domGlobals, pageGlobals } from "../browser/global-names.ts";
import type { PageRole } from "../common/define.ts";
import { findReplacements } from "../nodejs/add-ons/replace.ts";
import { type Bundle, BundleError, MissingEntry, rootOf, toSimulatedPath } from "../nodejs/modules/bundle.ts";
import { packFiles } from "./bundle-role.ts";
import { defaultPageHost } from "./check-fields.ts";
import type { HostedRole } from "./hosted-app.ts";

/** As many as a scenario may give a role. */
const maxTabs = 100;

/** `whose` begins each message. @throws BundleError */
function checkPage(whose: string, fields: PageRole): void {
  const { page, profiles = 1, tabs = 1, url, env } = fields;
  const refuse = (expected: string, found: unknown, advice: string): never => {
    const shown = typeof found === "number" || typeof found === "bigint" ? String(found) : JSON.stringify(found);
    throw new BundleError(`${whose}: expected ${expected}, found ${shown}; write ${advice}`);
  };
  const list = 'page: ["./index.html", "./glue.ts"]';
  const names: readonly unknown[] = [page].flat();
  if (names.length === 0 || names.some((one) => typeof one !== "string" || one === ""))
    refuse("a script or an HTML file as `page`", page, `page: "./page.ts", or ${list}`);
  if (names.length > 1 && (names as string[]).filter(isHtml).length !== 1) refuse("exactly one HTML file in `page`", page, list);
  for (const [field, count] of Object.entries({ profiles, tabs }))
    if (!Number.isInteger(count) || count < 1) refuse(`a whole number above 0 as \`${field}\``, count, `${field}: 2`);
  if (profiles * tabs > maxTabs) refuse(`at most ${maxTabs} tabs in all`, profiles * tabs, "fewer `profiles` or `tabs`");
  if (url !== undefined && !(typeof url === "string" && /^https?:\/\//i.test(url) && URL.canParse(url)))
    refuse("an http or https URL as `url`", url, 'url: "http://server:3000/"');
  if (env !== undefined && typeof env !== "function" && (typeof env !== "object" || Array.isArray(env)))
    refuse("an object or a function as `env`", env, '{ NAME: "value" }');
}

export interface PreparedPage {
  readonly hosted: HostedRole;
  readonly bundles: Bundle<string | Buffer>[];
}

/**
 * A page reads the files of its site from its own project during a run. So two versions must not share a bundle, even if their code is the
 * same.
 */
function withOwnName<Program extends Bundle>(program: Program, later: readonly Bundle<unknown>[]): Program {
  const isTaken = later.some(({ name }) => name === program.name);
  return isTaken ? withOwnName({ ...program, name: `old-${program.name}` }, later) : program;
}

/** `name` and `path`: those of the app's file. `later`: the bundles of the versions that replace this one. @throws BundleError */
export async function preparePage(
  name: string,
  path: string,
  role: string,
  fields: PageRole,
  later: readonly Bundle<unknown>[],
): Promise<PreparedPage> {
  const whose = `${name}: the role ${role}`;
  checkPage(whose, fields);
  const { page, profiles = 1, tabs = 1, url = `https://${defaultPageHost}/` } = fields;
  const [root, from] = [rootOf(path), dirname(path)];
  const mode = typeof fields.env === "object" && fields.env["NODE_ENV"] === "development" ? "development" : "production";
  const names = [page].flat();
  const missing = (name: string): BundleError => {
    const advice = /(?:^|\/)(?:dist|build)\//.test(name)
      ? "build the app first"
      : 'write its path relative to this file, such as "./page.ts"';
    return new BundleError(`${whose} has the page "${name}", and there is no such file; ${advice}`);
  };
  const fileOf = (name: string): string => {
    if (statSync(resolve(from, name), { throwIfNoEntry: false })?.isFile() !== true) throw missing(name);
    return resolve(from, name);
  };
  const html = names.some(isHtml) ? await readHtmlPage(names.map(fileOf), url, mode) : undefined;
  const entry = html?.file ?? (/^[./]/.test(names[0]!) ? resolve(from, names[0]!) : names[0]!);
  const options = {
    root,
    from,
    mode,
    globals: html === undefined ? pageGlobals : [...pageGlobals, ...domGlobals],
    ...(html && { html }),
    replace: findReplacements(whose, fields.replace, path, true),
  } as const;
  const bundled = await bundleScript(entry, options).catch((error: unknown) => {
    throw error instanceof MissingEntry ? missing(names[0]!) : error;
  });
  const program = withOwnName(bundled, later);
  const { nodeUse, env } = program;
  const disk = packFiles([], root, []);
  const envDir = html?.config?.envDir ?? rootOf(program.entry);
  const envFiles = envDir === false ? [] : envFilesIn(envDir, mode);
  const secretFiles = envFiles.map((file) => relative(root, file).replaceAll("\\", "/"));
  const files = { program: program.name, entry: toSimulatedPath(program.entry, root), files: disk.name, secretFiles };
  return {
    hosted: { name: role, nodes: profiles * tabs, ...files, ...(nodeUse && { nodeUse }), page: { tabs, url, env } },
    bundles: [program, disk],
  };
}
