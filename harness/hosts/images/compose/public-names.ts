/** Finds the words that a compose file shows as names, so that a variable which has one as its value does not garble reports. */

import type { Service } from "./model.ts";

/** The names of the services and of their images. A variable in the rest of an image's name is mostly a private registry or a tag. */
export function publicNamesOf(services: Readonly<Record<string, Pick<Service, "image">>>): string[] {
  return Object.entries(services).flatMap(([name, { image = "" }]) => [name, image.split("/").at(-1)!.split(/[:@]/)[0]!]);
}
