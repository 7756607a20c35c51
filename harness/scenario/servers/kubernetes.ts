/** The key `kubernetes`, which scenarios and app files share. */

import { z } from "zod";
import { doc } from "../fields.ts";

const path = z.string().min(1);
const paths = z.union([path, z.array(path).min(1)], { error: "expected the path of a file or a folder, or a list of them" });
const names = z.array(z.string().min(1));

const fieldsSchema = z.strictObject({
  file: doc(
    paths,
    "Files of manifests, or folders of them. Beside `chart`: what must exist already, such as a Secret.",
  ).optional(),
  chart: doc(path, "A Helm chart: a local folder or a .tgz file.").optional(),
  values: doc(
    z.array(path, { error: "expected a list of files, such as [./values.yaml]" }),
    "With `chart`: files of values, of which a later one overrides an earlier one.",
  ).optional(),
  release: doc(
    z
      .string()
      .regex(
        /^(?=.{1,53}$)[a-z\d](?:[a-z\d.-]*[a-z\d])?$/,
        "expected a name of at most 53 lowercase letters, digits and hyphens",
      ),
    "With `chart`: the name of the release (default: release).",
  ).optional(),
  namespace: doc(
    z
      .string()
      .regex(/^(?=.{1,63}$)[a-z\d](?:[a-z\d-]*[a-z\d])?$/, "expected a name of at most 63 lowercase letters, digits and hyphens"),
    "The namespace of the clients, and of objects that name none (default: the one that all workloads name, or else default).",
  ).optional(),
  unharmed: doc(names, "Workloads that only a fault with their name strikes, besides Jobs.").optional(),
  ignore: doc(
    names,
    "What the test does without: a kind, an object as Kind/name, a container as Container/name, or a field such as hostNetwork.",
  ).optional(),
  install: doc(
    z.string().min(1),
    "The command that gets the images. With it, the scenario is skipped if they or Helm are missing.",
  ).optional(),
});

const settingsSchema = fieldsSchema.superRefine((settings, context) => {
  if (settings.file === undefined && settings.chart === undefined)
    context.addIssue({ code: "custom", message: "expected `file` or `chart`" });
  for (const key of ["values", "release"] as const) {
    if (settings.chart === undefined && settings[key] !== undefined)
      context.addIssue({ code: "custom", path: [key], message: `expected \`${key}\` only beside \`chart\`` });
  }
});

export const kubernetesSchema = doc(
  z.union([...paths.options, settingsSchema], {
    error: `expected the path of manifests, a list of paths, or a map with ${Object.keys(fieldsSchema.shape).join(", ")}`,
  }),
  "The pods under test, instead of an app: Kubernetes manifests or a Helm chart, relative to this file.",
  "./manifests.yaml",
);

/** It has `file`, `chart` or both. */
export interface KubernetesSettings extends Omit<z.infer<typeof fieldsSchema>, "file" | "values"> {
  readonly file?: readonly string[];
  readonly values?: readonly string[];
}

export function kubernetesSettingsOf(written: z.infer<typeof kubernetesSchema>): KubernetesSettings {
  if (typeof written === "string" || Array.isArray(written)) return { file: [written].flat() };
  const { file, values, ...rest } = written;
  return { ...(file && { file: [file].flat() }), ...rest, ...(values && { values }) };
}

/** Translates the paths that count from the scenario or the app file. */
export function withKubernetesPaths(settings: KubernetesSettings, move: (path: string) => string): KubernetesSettings {
  const { file, chart, values } = settings;
  return {
    ...settings,
    ...(file && { file: file.map((one) => move(one)) }),
    ...(chart && { chart: move(chart) }),
    ...(values && { values: values.map((one) => move(one)) }),
  };
}

/** The chart, or the first file. */
export const mainPathOf = ({ chart, file }: KubernetesSettings): string => chart ?? file![0]!;
