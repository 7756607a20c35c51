/** The key `compose` or `kubernetes`, with `images` and `connect`. Scenarios and app files share them. */

import { z } from "zod";
import { put } from "../cases.ts";
import { type ComposeSettings, composeSchema, connectSchema, imagesSchema, settingsOf, withPaths } from "./compose.ts";
import { type HttpRequests, httpRequestFields, httpRequestsIn } from "./http-requests.ts";
import {
  type KubernetesSettings,
  kubernetesSchema,
  kubernetesSettingsOf,
  mainPathOf,
  withKubernetesPaths,
} from "./kubernetes.ts";

export type PlatformSettings =
  | { readonly compose: ComposeSettings; readonly kubernetes?: undefined }
  | { readonly kubernetes: KubernetesSettings; readonly compose?: undefined };

/** The keys of a scenario that stand for an app without a file. */
export type PlatformKeys = PlatformSettings & {
  readonly images: readonly string[];
  readonly connect?: string | undefined;
  readonly requests?: HttpRequests | undefined;
};

/** A connection string as it is written, and its place for messages: "scenarios/db.yaml:2". */
export interface WrittenConnect {
  readonly written: string;
  readonly place: string;
  /** If the string has the password itself: the text around that, and the scenario file from which a counterexample takes it. */
  readonly password?: { readonly before: string; readonly after: string; readonly file: string };
  /** These keys stand beside the URL of an HTTP service. */
  readonly requests?: HttpRequests;
  /** If those have secrets themselves, a counterexample takes them from this scenario file. `secretPlaces` lead to them. */
  readonly secretsFile?: string;
  readonly secretPlaces?: readonly (readonly string[])[];
}

/** The app that those keys stand for. */
export type PlatformApp = PlatformSettings & {
  readonly images: readonly string[];
  readonly connect?: WrittenConnect | undefined;
};

export const platformSchema = z.object({
  compose: composeSchema.optional(),
  kubernetes: kubernetesSchema.optional(),
  images: imagesSchema.optional(),
});

/** Undefined unless exactly one of the two keys is given. */
export function platformSettingsOf({ compose, kubernetes }: z.infer<typeof platformSchema>): PlatformSettings | undefined {
  if (kubernetes === undefined) return compose === undefined ? undefined : { compose: settingsOf(compose) };
  return compose === undefined ? { kubernetes: kubernetesSettingsOf(kubernetes) } : undefined;
}

/** Translates the paths that count from the scenario or the app file. */
export function withPlatformPaths({ compose, kubernetes }: PlatformSettings, move: (path: string) => string): PlatformSettings {
  return compose ? { compose: withPaths(compose, move) } : { kubernetes: withKubernetesPaths(kubernetes, move) };
}

/** The path that names the app. */
export function mainFileOf({ compose, kubernetes }: PlatformSettings): string {
  return compose ? compose.file[0]! : mainPathOf(kubernetes);
}

export function installCommandOf({ compose, kubernetes }: PlatformSettings): string | undefined {
  return (compose ?? kubernetes).install;
}

export const keysSchema = platformSchema.extend({ connect: connectSchema.optional(), ...httpRequestFields });

/** The keys of one case, with those of `old` in their place if that is given. Undefined without a platform, or if a key is malformed. */
export function platformKeysOf(keys: object, old?: unknown): PlatformKeys | undefined {
  const { data } = keysSchema.safeParse({ ...keys, ...Object(old) });
  const settings = data && platformSettingsOf(data);
  return settings && { ...settings, images: data!.images ?? [], connect: data!.connect, requests: httpRequestsIn(data!) };
}

/** The keys as a counterexample writes them. `pathOf`: see `writeExplicit`. */
export function explicitPlatform(app: PlatformApp, pathOf: (path: string) => string): Record<string, unknown> {
  const { images, connect } = app;
  const move = (one: string): string => (one.startsWith("/") ? one : pathOf(one));
  const { compose, kubernetes } = withPlatformPaths(app, move);
  const { file: files, ...rest } = compose ?? kubernetes;
  const file = files?.length === 1 ? files[0] : files;
  return {
    [compose ? "compose" : "kubernetes"]: Object.keys(rest).length === 0 ? file : { ...(file && { file }), ...rest },
    images: images.map(move),
    ...(connect && { connect: withoutPassword(connect, move), ...requestsWithoutSecrets(connect, move) }),
  };
}

function withoutPassword({ written, password }: WrittenConnect, move: (path: string) => string): string {
  return password === undefined ? written : `${password.before}{{secret:${move(password.file)}}}${password.after}`;
}

function requestsWithoutSecrets(connect: WrittenConnect, move: (path: string) => string): object | undefined {
  const { requests, secretsFile, secretPlaces = [] } = connect;
  const stepsOf = (place: readonly string[]): (string | number)[] => place.map((key) => (/^\d+$/.test(key) ? Number(key) : key));
  return secretPlaces.reduce(
    (data, place) => put(data, stepsOf(place), `{{secret:${move(secretsFile!)}}}`) as object,
    requests as object | undefined,
  );
}
