/** The keys `compose`, `images` and `connect`, which scenarios and app files share. */

import { z } from "zod";
import { doc } from "../fields.ts";

const path = z.string().min(1);
const paths = z.union([path, z.array(path).min(1)], { error: "expected the path of a compose file, or a list of them" });
const names = z.array(z.string().min(1));

const settingsSchema = z.strictObject({
  file: doc(paths, "The compose file, or several, of which a later one overrides an earlier one."),
  variables: doc(
    z.record(z.string().regex(/^\w+$/), z.union([z.string(), z.number(), z.boolean()])),
    "Values for the variables in the file. They override the environment and .env, and reports show them.",
  ).optional(),
  profiles: doc(names, "The profiles to enable.").optional(),
  services: doc(names, "Runs only these services, and those that they depend on.").optional(),
  unharmed: doc(
    names,
    "Services that only a fault with their name strikes, besides jobs and, unless the list is empty, those with test commands.",
  ).optional(),
  rolling: doc(
    names,
    "Services whose replicas you replace in turn. Compose itself stops all at once, with the dependents that have `restart: true`.",
  ).optional(),
  readable: doc(names, "Files and folders outside the project that bind mounts may copy.").optional(),
  install: doc(
    z.string().min(1),
    "The command that gets the images. With it, the scenario is skipped if they or Compose are missing.",
  ).optional(),
  ignore: doc(names, "Unsupported keys, and sources of bind mounts, that the test does without.").optional(),
});

export const composeSchema = doc(
  z.union([...paths.options, settingsSchema], {
    error: `expected the path of a compose file, a list of them, or a map with ${Object.keys(settingsSchema.shape).join(", ")}`,
  }),
  "The services under test, instead of an app: a compose file, relative to this file. See docs/guides/containers.md.",
  "./compose.yaml",
);

export const imagesSchema = doc(
  z.array(path, { error: "expected a list of paths, such as [./images.tar]" }),
  "With compose or kubernetes: archives of `docker save` and OCI layouts that hold its images (default: the local Docker or Podman).",
  ["./images.tar"],
);

export const connectSchema = doc(
  z.string({ error: "expected a connection string, such as redis://cache:6379" }),
  "With compose or kubernetes: a connection string that selects a built-in client, or the URL of an HTTP service. Its host is a service, a pod, a list of them, or a role. See docs/reference/clients.md.",
  "postgres://app:$PASSWORD@db:5432/shop",
);

export interface ComposeSettings extends Omit<z.infer<typeof settingsSchema>, "file" | "variables"> {
  readonly file: readonly string[];
  readonly variables?: Readonly<Record<string, string>>;
}

export function settingsOf(written: z.infer<typeof composeSchema>): ComposeSettings {
  if (typeof written === "string" || Array.isArray(written)) return { file: [written].flat() };
  const { file, variables, ...rest } = written;
  const texts = Object.entries(variables ?? {}).map(([name, value]) => [name, String(value)]);
  return { file: [file].flat(), ...(variables && { variables: Object.fromEntries(texts) }), ...rest };
}

/** Translates the paths that count from the scenario or the app file. */
export function withPaths(settings: ComposeSettings, move: (path: string) => string): ComposeSettings {
  const { file, readable } = settings;
  return { ...settings, file: file.map(move), ...(readable && { readable: readable.map(move) }) };
}
