/** Runs the user's `helm template` so that it finds no cluster, registry or plugin. */

import { type SpawnSyncReturns, spawnSync } from "node:child_process";
import { mkdirSync, mkdtempSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import type { Mask } from "../../../../text/secrets.ts";
import { findExecutable } from "../../../executables/files/locate.ts";
import { ImageError, NotInstalledError } from "../../../images/error.ts";
import type { StartFiles } from "../../../machine/disk/image.ts";
import type { Fields } from "./documents.ts";
import { shownPath } from "./files.ts";
import { kubernetesVersion } from "./schema.ts";

/** The paths are absolute. */
export interface ChartRequest {
  readonly chart: string;
  readonly values: readonly string[];
  readonly release: string;
  readonly namespace: string;
  /** For an upgrade: the objects of the installed release. */
  readonly installed?: readonly Fields[] | undefined;
  /** That of the release. Default: 1. */
  readonly revision?: number | undefined;
}

/** Validation fetches the URLs that a chart's schema refers to. Helm has this flag since 3.16. */
const noValidation = "--skip-schema-validation";
/** No connection can be made to this port. It stands behind the other precautions. */
const noProxy = "http://0.0.0.0:99999";
const timeoutMs = 120_000;

/** Helm would split a path at its commas and parse it as a URL, so it gets the files under these names. */
export const valuesNameOf = (index: number): string => `values-${index + 1}.yaml`;

/** All that Helm gets. `home`: a folder without any configuration. */
export const helmEnvironmentOf = (home: string): Record<string, string> => ({
  HOME: home,
  KUBECONFIG: "/dev/null",
  HELM_NO_PLUGINS: "1",
  HELM_PLUGINS: join(home, "no-plugins"),
  HTTP_PROXY: noProxy,
  HTTPS_PROXY: noProxy,
  TZ: "UTC",
});

/** @throws NotInstalledError */
export function findHelm(): string {
  const helm = findExecutable("helm", process.cwd());
  if (helm !== undefined) return helm;
  throw new NotInstalledError(
    "reading a chart needs `helm`, version 3 or later, and it is not on the PATH; install it, which needs no cluster",
  );
}

export class Helm {
  readonly executable = findHelm();
  /** A changed copy of the chart, below "chart", which is rendered instead. */
  copy: StartFiles | undefined;
  private readonly request: ChartRequest;
  private readonly mask: Mask;
  private flags = [noValidation];

  /** `mask`: for its errors. @throws NotInstalledError */
  constructor(request: ChartRequest, mask: Mask) {
    this.request = request;
    this.mask = mask;
  }

  /** The files of values are in the working directory. */
  argumentsFor(chart: string, flags = this.flags): string[] {
    const { values, release, namespace, installed } = this.request;
    const files = values.map((_, i) => `--values=${valuesNameOf(i)}`);
    return [
      "template",
      `--namespace=${namespace}`,
      `--kube-version=${kubernetesVersion}.0`,
      ...flags,
      ...(installed === undefined ? [] : ["--is-upgrade"]),
      ...files,
      "--",
      release,
      chart,
    ];
  }

  /** `hasRemoteSchema`: whether a schema of the chart refers to a URL. @throws ImageError */
  render(hasRemoteSchema: boolean): string {
    const result = this.run();
    if (result.status === 0) return result.stdout;
    if (this.flags.length === 0 || !result.stderr?.includes(`unknown flag: ${noValidation}`)) throw this.rejection(result);
    if (hasRemoteSchema)
      throw new ImageError(
        `this Helm would fetch a URL in the values.schema.json of ${shownPath(this.request.chart)}; install Helm 3.16 or later`,
      );
    this.flags = [];
    return this.render(false);
  }

  /** Returns what the chart's schemas object to. They must not refer to any URL. */
  validate(): string | undefined {
    const result = this.run([]);
    return result.status === 0 ? undefined : this.problemOf(result);
  }

  private run(flags = this.flags): SpawnSyncReturns<string> {
    const home = mkdtempSync(join(tmpdir(), "seedquake-helm-"));
    try {
      for (const [i, file] of this.request.values.entries()) symlinkSync(file, join(home, valuesNameOf(i)));
      for (const [path, bytes] of this.copy ?? []) {
        mkdirSync(dirname(join(home, path)), { recursive: true });
        writeFileSync(join(home, path), bytes);
      }
      const env = { ...helmEnvironmentOf(home), PATH: process.env["PATH"] };
      const options = { cwd: home, env, input: "", encoding: "utf8", timeout: timeoutMs, maxBuffer: 2 ** 27 } as const;
      return spawnSync(this.executable, this.argumentsFor(this.copy ? "./chart" : this.request.chart, flags), options);
    } finally {
      rmSync(home, { recursive: true, force: true });
    }
  }

  private rejection(result: SpawnSyncReturns<string>): ImageError {
    const { chart, installed } = this.request;
    const command = installed === undefined ? "helm template" : "helm template --is-upgrade";
    return new ImageError(`\`${command}\` rejects ${shownPath(chart)}: ${this.problemOf(result)}`);
  }

  private problemOf({ stderr, error, status, signal }: SpawnSyncReturns<string>): string {
    const { chart, values } = this.request;
    const printed = (stderr ?? "").replace(/^.*?^Error: /ms, "").replace(/^Use --debug .*/m, "");
    const named = printed.replace(/values-(\d+)\.yaml/g, (name, number) =>
      number - 1 in values ? shownPath(values[number - 1]!) : name,
    );
    const text = this.mask(named).replace(/\s+/g, " ").trim();
    // The cause is at the end of a chain of templates.
    const short = text.length > 600 ? `${text.slice(0, 200)} ... ${text.slice(-400)}` : text;
    const problem = error?.message ?? (short || `it has ended with ${signal ?? `status ${status}`}`);
    const advice = text.includes("missing in charts/")
      ? `; seedquake downloads nothing, so run \`helm dependency build ${shownPath(chart)}\``
      : "";
    return problem + advice;
  }
}
