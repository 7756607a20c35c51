/** Checks an app's compose file, unpacks its images, and describes its roles. */

import { createHash } from "node:crypto";
import { dirname, resolve } from "node:path";
import type { Observation } from "../../../observations/observation.ts";
import type { ComposeSettings } from "../../../scenario/servers/compose.ts";
import { notTested } from "../../../text/notes.ts";
import { Secrets } from "../../../text/secrets.ts";
import { didYouMean } from "../../../text/suggest.ts";
import type { HostedNativeRole } from "../../apps/hosted-app.ts";
import type { App } from "../../common/define.ts";
import { reportInputs } from "../../common/inputs.ts";
import { isContainer } from "../../common/native-roles.ts";
import { limitsOf, type Project, settingsWithoutEffect } from "../../images/compose/model.ts";
import { publicNamesOf } from "../../images/compose/public-names.ts";
import type { ComposeFile } from "../../images/compose/read.ts";
import { groupIntoRoles, imageNameOf, instancesOf } from "../../images/compose/topology.ts";
import { ImageError, NotInstalledError } from "../../images/error.ts";
import type { WantedImage } from "../../images/find.ts";
import { containerRole, type PreparedContainers, portableImages } from "../common/images.ts";
import { Composition, composeFileOf } from "./composition.ts";
import { kindsOf } from "./exclusions.ts";
import { reportServices } from "./inputs.ts";
import { restartPolicyProblem } from "./restart-policy.ts";

function checkServices(where: string, names: readonly string[], { services }: Project): void {
  const unknown = names.find((name) => !Object.hasOwn(services, name));
  if (unknown !== undefined)
    throw new ImageError(`${where} has "${unknown}", which is not a service; ${didYouMean(unknown, Object.keys(services))}`);
}

export function wantedImagesOf(project: Project): WantedImage[] {
  const alternative =
    "If the test does not need that service, list those that it needs: `compose: { file: ..., services: [...] }`";
  const hasSeveral = Object.keys(project.services).length > 1;
  return Object.entries(project.services).map(([name, { platform = "linux/amd64", build }]) => {
    if (!/^(?:linux|(?:linux\/)?(?:amd64|x86_64)(?:\/v[123])?)$/.test(platform))
      throw new ImageError(`the service ${name} has the \`platform\` ${platform}, and only linux/amd64 is simulated`);
    const remedy = `docker compose ${build === undefined ? "pull" : "build"} ${name}`;
    return { name: imageNameOf(project, name), whose: `the service ${name}`, remedy, ...(hasSeveral && { alternative }) };
  });
}

function rolesOf(project: Project, declared: App["roles"], unharmed: readonly string[]): HostedNativeRole[] {
  const instances = instancesOf(project);
  const kinds = new Map(instances.map(({ node, service }) => [node, JSON.stringify([service.image, unharmed.includes(node)])]));
  const groups: [string, string[]][] = [];
  for (const [role, fields] of Object.entries(declared)) {
    if (!isContainer(fields) || !("services" in fields)) continue;
    checkServices(`\`services\` of the role ${role}`, fields.services, project);
    const nodes = fields.services.flatMap((name) => instances.flatMap((one) => (one.name === name ? one.node : [])));
    for (const node of nodes)
      if (!kinds.delete(node)) throw new ImageError(`the service ${node} is in \`roles\` twice; list it once`);
    groups.push([role, nodes]);
  }
  const clash = Object.keys(declared).find((role) => kinds.has(role));
  if (clash !== undefined)
    throw new ImageError(`${clash} is both a role and a service; rename the role, or give it services: ["${clash}"]`);
  const rankOf = ([, nodes]: [string, string[]]): number => Number(unharmed.includes(nodes[0]!));
  groups.push(...groupIntoRoles(kinds, Object.keys(declared)).sort((a, b) => rankOf(a) - rankOf(b)));
  return groups.map(([name, names]) => ({ ...containerRole, name, names, nodes: names.length }));
}

export function notesOf({ project }: ComposeFile, { ignore = [] }: ComposeSettings): string[] {
  const services = Object.values(project.services);
  const limits = [...new Set(services.flatMap(limitsOf))];
  const inert = settingsWithoutEffect(project);
  const networks = new Set(services.map((service) => Object.keys(service.networks).join()));
  const notes: string[] = [];
  if (limits.length > 0) notes.push(notTested(`limits of resources (${limits.join(", ")}), which are not simulated`));
  if (inert.length > 0) notes.push(notTested(`settings that have no effect in the simulation (${inert.join(", ")})`));
  if (ignore.length > 0) notes.push(notTested(`what \`compose.ignore\` lists: ${ignore.join(", ")}`));
  if (networks.size > 1)
    notes.push(notTested("the separation of networks, which only affects names: every service can reach every address"));
  return notes;
}

function unsetVariablesOf({ unset }: ComposeFile): Observation[] {
  const text = `the compose file uses ${unset.join(", ")} without a value; set each under \`compose.variables\``;
  return unset.length === 0 ? [] : [{ code: "platform-difference", text }];
}

function checkRestartPolicies({ services }: Project): void {
  for (const [name, service] of Object.entries(services)) {
    const problem = restartPolicyProblem(name, service);
    if (problem !== undefined) throw new ImageError(problem);
  }
}

function checkComposition({ specs, unharmed }: Composition, { roles }: App): void {
  for (const { name, awaitedAs, health } of specs.values())
    if (awaitedAs.includes("service_healthy") && health === undefined)
      throw new ImageError(`another service waits for ${name} to be healthy, and neither it nor its image has a \`healthcheck\``);
  if (unharmed.length === specs.size && Object.values(roles).every((role) => "services" in role))
    throw new ImageError("every service is a job or is unharmed, so no fault would have a target");
}

/** `archives`: undefined if the app will not run. @throws ImageError */
export async function prepareCompose(
  app: App,
  settings: ComposeSettings,
  archives: string[] | undefined,
): Promise<PreparedContainers> {
  reportInputs({ kinds: ["compose"] });
  const file = composeFileOf(settings, true);
  reportServices(file, settings);
  const { project } = file;
  const { mask } = new Secrets(file.secrets, { names: publicNamesOf(project.services) });
  const skipped = (reason: string): PreparedContainers => ({
    roles: rolesOf(project, app.roles, []),
    notes: [],
    unavailable: { reason, isError: false },
  });
  try {
    if (file.missing !== undefined) return skipped(`${settings.file[0]}: ${file.missing}`);
    checkServices("`unharmed`", settings.unharmed ?? [], project);
    checkServices("`rolling`", settings.rolling ?? [], project);
    checkRestartPolicies(project);
    if (archives === undefined) return { roles: rolesOf(project, app.roles, []), notes: [] };
    const { usedImages, ...found } = await portableImages(wantedImagesOf(project), archives, mask);
    const images = Object.fromEntries(Object.keys(project.services).map((name, i) => [name, found.images[i]!]));
    const composition = new Composition(settings, images);
    checkComposition(composition, app);
    const roles = rolesOf(project, app.roles, composition.auxiliary);
    const described = roles.map(({ name, names = [] }) => (names.join() === name ? name : `${name} (${names.join(", ")})`));
    const spared = composition.unharmed.length === 0 ? "" : `; unharmed: ${composition.unharmed.join(", ")}`;
    const limited = [...composition.allowedFaults].map(([node, faults]) => `${node} (${kindsOf(faults).join(", ")})`).join(", ");
    const notes = [
      `the roles of the compose file are ${described.join(", ")}${spared}`,
      ...(limited === "" ? [] : [`because of their label, these services get only some kinds of faults: ${limited}`]),
      ...notesOf(file, settings),
    ];
    const text = mask(JSON.stringify(project.services).replaceAll(dirname(resolve(settings.file[0]!)), ""));
    const hash = createHash("sha256").update(text).digest("hex");
    const observed = [...composition.observations, ...found.observations, ...unsetVariablesOf(file)];
    const observations = observed.map((one) => ({ ...one, text: mask(one.text) }));
    return {
      platform: { settings: { compose: settings }, images, hash },
      roles,
      notes: notes.map(mask),
      observations,
      usedImages,
    };
  } catch (error) {
    if (error instanceof NotInstalledError && settings.install !== undefined)
      return skipped(
        `an image of ${settings.file[0]} is missing; in its folder, run: ${settings.install} (${mask(error.message)})`,
      );
    throw error instanceof ImageError ? new ImageError(mask(error.message)) : error;
  }
}
