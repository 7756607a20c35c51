/** The settings of an app that consists of a compose file, manifests or a Helm chart. */

/** A compose file with its settings. Paths count from the file that defines the app. */
export interface ComposeOptions {
  /** A later file overrides an earlier one. */
  readonly file: string | readonly string[];
  /** Values for the variables in the file. They override the environment and .env. */
  readonly variables?: Readonly<Record<string, string | number | boolean>>;
  readonly profiles?: readonly string[] | undefined;
  /** Runs only these services, and those that they depend on. */
  readonly services?: readonly string[] | undefined;
  /** Services that only a fault with their name strikes, besides jobs and, unless the list is empty, those with test commands. */
  readonly unharmed?: readonly string[] | undefined;
  /** Files and folders outside the project that bind mounts may copy. */
  readonly readable?: readonly string[] | undefined;
  /** The command that gets the images, such as "docker compose pull". It is never run. With it, the scenario is skipped if they or Compose are missing. */
  readonly install?: string | undefined;
  /** Unsupported keys that the test does without, and sources of bind mounts, which count from the compose file. */
  readonly ignore?: readonly string[] | undefined;
}

/** Manifests or a Helm chart, with their settings. Paths count from the file that defines the app. */
export interface KubernetesOptions {
  /** Manifests, or folders of them. Give this or `chart`. */
  readonly file?: string | readonly string[] | undefined;
  /** The folder or archive of a chart, which `helm template` renders. */
  readonly chart?: string | undefined;
  /** Files with its values. A later one overrides an earlier one. */
  readonly values?: string | readonly string[] | undefined;
  readonly release?: string | undefined;
  readonly namespace?: string | undefined;
  /** Workloads that only a fault with their name strikes, besides Jobs. */
  readonly unharmed?: readonly string[] | undefined;
  /** The command that gets the images. It is never run. With it, the scenario is skipped if they or Helm are missing. */
  readonly install?: string | undefined;
  /** Unsupported fields, kinds and objects that the test does without. */
  readonly ignore?: readonly string[] | undefined;
}
