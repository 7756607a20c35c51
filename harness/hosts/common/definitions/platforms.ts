/** The settings of an app that consists of a compose file, manifests or a Helm chart. */

/** A compose file with its settings. Paths are relative to the file that defines the app. */
export interface ComposeOptions {
  /** A later file overrides an earlier file. */
  readonly file: string | readonly string[];
  /** Values for the variables in the file. They override the environment and .env. */
  readonly variables?: Readonly<Record<string, string | number | boolean>>;
  readonly profiles?: readonly string[] | undefined;
  /** Runs only these services, and the services that they depend on. */
  readonly services?: readonly string[] | undefined;
  /**
   * Services that are hit only by faults that name them. The same always applies to jobs and, unless this list is empty, to
   * services with test commands.
   */
  readonly unharmed?: readonly string[] | undefined;
  /** Files and folders outside the project that bind mounts may copy. */
  readonly readable?: readonly string[] | undefined;
  /**
   * The command that gets the images, such as "docker compose pull". It is never run. If it is set, the scenario is skipped when
   * the images or Compose are missing.
   */
  readonly install?: string | undefined;
  /** Unsupported keys that the test does not need, and sources of bind mounts, which are relative to the compose file. */
  readonly ignore?: readonly string[] | undefined;
}

/** Manifests or a Helm chart, with their settings. Paths are relative to the file that defines the app. */
export interface KubernetesOptions {
  /** Manifests, or folders of them. Give this or `chart`. */
  readonly file?: string | readonly string[] | undefined;
  /** The folder or archive of a chart, which `helm template` renders. */
  readonly chart?: string | undefined;
  /** Files with the chart's values. A later file overrides an earlier file. */
  readonly values?: string | readonly string[] | undefined;
  readonly release?: string | undefined;
  readonly namespace?: string | undefined;
  /** Workloads that are hit only by faults that name them. The same always applies to Jobs. */
  readonly unharmed?: readonly string[] | undefined;
  /**
   * The command that gets the images. It is never run. If it is set, the scenario is skipped when the images or Helm are missing.
   */
  readonly install?: string | undefined;
  /** Unsupported fields, kinds and objects that the test does not need. */
  readonly ignore?: readonly string[] | undefined;
}
