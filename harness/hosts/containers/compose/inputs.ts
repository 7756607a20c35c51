/** Reports what the services of a compose file mount, and what their images are built from. */

import { dirname, isAbsolute, resolve } from "node:path";
import type { ComposeSettings } from "../../../scenario/servers/compose.ts";
import { Secrets } from "../../../text/secrets.ts";
import { reportImages, reportInputs, reportPaths } from "../../common/inputs.ts";
import { publicNamesOf } from "../../images/compose/public-names.ts";
import type { ComposeFile } from "../../images/compose/read.ts";
import { imageNameOf } from "../../images/compose/topology.ts";

/** Compose has made the paths of local contexts absolute. */
function reportBuild(service: string, build: unknown): void {
  const { context = "", dockerfile = "Dockerfile", additional_contexts: others = {} } = Object(build);
  const contexts = [context, ...Object.values(others)].map(String);
  const local = contexts.filter((one) => isAbsolute(one));
  if (contexts.some((one) => !isAbsolute(one) && !one.startsWith("docker-image://")))
    reportInputs({ unknown: [`a build context of the service ${service} is not a local folder`] });
  if (isAbsolute(context)) local.push(resolve(context, dockerfile));
  reportPaths(local, { isOfImage: true });
}

export function reportServices(file: ComposeFile, settings: ComposeSettings): void {
  const { project } = file;
  const { mask } = new Secrets(file.secrets, { names: publicNamesOf(project.services) });
  const fromFile = (path: string): string => resolve(dirname(settings.file[0]!), path);
  const ignored = (settings.ignore ?? []).filter((one) => /^[./]/.test(one)).map(fromFile);
  reportPaths(file.secretFiles.map(fromFile), { mayBeUntracked: true });
  for (const [name, { volumes, configs, build }] of Object.entries(project.services)) {
    const mounted = volumes.flatMap(({ type, source }) => (type === "bind" ? resolve(source!) : []));
    reportPaths(mounted.filter((path) => !ignored.includes(path)));
    reportPaths(configs.flatMap(({ source }) => project.configs[source]?.file ?? []));
    if (build === undefined) reportImages([mask(imageNameOf(project, name))]);
    else reportBuild(name, build);
  }
}
