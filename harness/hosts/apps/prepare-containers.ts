/** Checks the containers of an app, unpacks their images, and describes their roles. */

import { relative, resolve } from "node:path";
import { platformSchema, platformSettingsOf, withPlatformPaths } from "../../scenario/servers/platform.ts";
import type { App } from "../common/define.ts";
import { reportImages, reportPaths } from "../common/inputs.ts";
import { isContainer } from "../common/native-roles.ts";
import { containerRole, type PreparedContainers, portableImages } from "../containers/common/images.ts";
import { prepareCompose } from "../containers/compose/prepare.ts";
import { prepareKubernetes } from "../containers/kubernetes/prepare.ts";
import { ImageError } from "../images/error.ts";
import { BundleError } from "../nodejs/modules/bundle.ts";

async function prepareImageRoles({ roles }: App, archives: string[] | undefined): Promise<PreparedContainers> {
  const own = Object.entries(roles).flatMap(([name, role]) => (isContainer(role) && "image" in role ? { ...role, name } : []));
  const wanted = own.map(({ name, image }) => ({ name: image, whose: `the role ${name}`, remedy: `docker pull ${image}` }));
  reportImages(own.map(({ image }) => image));
  const { images = [], usedImages = [] } =
    archives === undefined || own.length === 0 ? {} : await portableImages(wanted, archives);
  const hosted = own.map(({ name, nodes = 1 }, i) => ({ ...containerRole, name, nodes, ...(images[i] && { image: images[i] }) }));
  return { roles: hosted, notes: [], usedImages };
}

/** `from`: the folder that its paths count from. Without `willRun`, no image is needed. @throws BundleError */
export async function prepareContainers(name: string, app: App, from: string, willRun: boolean): Promise<PreparedContainers> {
  const { compose, kubernetes, images } = app;
  const { data, error } = platformSchema.safeParse(JSON.parse(JSON.stringify({ compose, kubernetes, images })));
  if (data === undefined) throw new BundleError(`${name}: \`${error.issues[0]!.path.join(".")}\`: ${error.issues[0]!.message}`);
  const listed = (data.images ?? []).map((path) => resolve(from, path));
  reportPaths(listed, { mayBeUntracked: true, isOfImage: true });
  const archives = willRun ? listed : undefined;
  try {
    const { roles, usedImages = [] } = await prepareImageRoles(app, archives);
    if (kubernetes !== undefined && (compose !== undefined || roles.length > 0))
      throw new ImageError(
        "an app with `kubernetes` can have neither `compose` nor a role with `image`; add a Pod to the manifests",
      );
    const written = platformSettingsOf(data);
    if (written === undefined) return { roles, notes: [], usedImages };
    const settings = withPlatformPaths(written, (path) => relative(process.cwd(), resolve(from, path)) || ".");
    const prepared = await (settings.compose
      ? prepareCompose(app, settings.compose, archives)
      : prepareKubernetes(app, settings.kubernetes, archives));
    return {
      ...prepared,
      settings,
      roles: [...roles, ...prepared.roles],
      usedImages: [...usedImages, ...(prepared.usedImages ?? [])],
    };
  } catch (thrown) {
    if (!(thrown instanceof ImageError)) throw thrown;
    throw new BundleError(thrown.message.startsWith(`${name}:`) ? thrown.message : `${name}: ${thrown.message}`, {
      cause: thrown,
    });
  }
}
