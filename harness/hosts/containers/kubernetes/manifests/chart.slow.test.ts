/** Charts, as the installed Helm renders them. */

import { execFile, execFileSync } from "node:child_process";
import { X509Certificate } from "node:crypto";
import { once } from "node:events";
import { cpSync, mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { afterEach, beforeEach, expect, it, onTestFinished, vi } from "vitest";
import type { KubernetesSettings } from "../../../../scenario/servers/kubernetes.ts";
import { epochUs } from "../../../../sim/node/clock.ts";
import { NotInstalledError } from "../../../images/error.ts";
import { findHelm } from "./helm.ts";
import type { Manifests } from "./model.ts";
import { readManifests, readUpgrade } from "./read.ts";
import { controller, firstContainerOf, pod } from "./testing/samples.ts";

let folder: string;
beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), "seedquake-chart-"));
});
afterEach(() => {
  vi.unstubAllEnvs();
  rmSync(folder, { recursive: true });
});

function write(name: string, text: string): string {
  mkdirSync(dirname(join(folder, name)), { recursive: true });
  writeFileSync(join(folder, name), text, { mode: 0o700 });
  return join(folder, name);
}

/** A chart with a pod and the Secret `s`, whose keys have the results of these expressions. */
function chartWith(expressions: Readonly<Record<string, string>>): string {
  const lines = Object.entries(expressions).map(
    ([key, expression]) => `  ${key}: {{ ${expression} | toString | b64enc | quote }}`,
  );
  write("--chart/templates/secret.yaml", `apiVersion: v1\nkind: Secret\nmetadata: { name: s }\ndata:\n${lines.join("\n")}\n`);
  write("--chart/templates/pod.yaml", JSON.stringify(controller("Deployment", "p"), null, 1));
  return dirname(write("--chart/Chart.yaml", "apiVersion: v2\nname: shop\nversion: 1.0.0\n"));
}

const read = (settings: KubernetesSettings, epochMs?: number): Manifests => readManifests(settings, epochMs, true);

it("passes the release, the namespace and the values, whatever their paths look like", () => {
  const chart = chartWith({
    a: ".Values.a",
    b: ".Values.b",
    where: "list .Release.Name .Release.Namespace .Capabilities.KubeVersion.Minor",
  });
  const values = [write("a,b%.yaml", "{ a: one, b: one }"), write("--set", "b: two")];
  const manifests = read({ chart, values, release: "r", namespace: "n" });
  expect(manifests.variables).toEqual({ S_A: "one", S_B: "two", S_WHERE: "[r n 34]" });
  expect(firstContainerOf(manifests).place).toBe("shop/templates/pod.yaml");
});

it("generates the same passwords and certificates each time, valid when the runs begin", () => {
  const chart = chartWith({
    password: "randAlphaNum 16",
    id: "uuidv4",
    ca: '(genCAWithKey "ca" 1 (genPrivateKey "ecdsa")).Cert',
  });
  const epochMs = Date.UTC(2001, 1, 3);
  const startMs = epochMs + epochUs / 1_000;
  const { variables, notes } = read({ chart }, epochMs);
  expect(variables["S_PASSWORD"]).toMatch(/^\w{16}$/);
  expect(notes).toEqual([]);
  const { validFrom, validTo } = new X509Certificate(variables["S_CA"]!);
  expect(Date.parse(validFrom)).toBeLessThan(startMs);
  expect(Date.parse(validTo)).toBeGreaterThan(startMs);
  cpSync(chart, join(folder, "elsewhere"), { recursive: true });
  write("elsewhere/notes.txt", "unrelated\n".repeat(10_000));
  expect(read({ chart: join(folder, "elsewhere") }, epochMs).variables).toEqual(variables);
});

it("masks a password among the chart's own values, unless it is an ordinary word", () => {
  const chart = chartWith({ a: '"other"' });
  write("--chart/values.yaml", "auth: { password: correct-horse, rootPassword: postgres }");
  expect(read({ chart }).secrets).toContainEqual({ AUTH_PASSWORD: "correct-horse" });
});

it("masks the other credentials among the values", () => {
  const values = [write("logins.yaml", "{ s3: { secretKey: plum-tree }, passwords: [pear-tree], requirepass: lime-tree }")];
  const { secrets } = read({ chart: chartWith({ a: '"other"' }), values });
  expect(secrets.slice(-3)).toEqual([{ S3_SECRETKEY: "plum-tree" }, { PASSWORDS_0: "pear-tree" }, { REQUIREPASS: "lime-tree" }]);
});

it("gives a packed chart the simulated date, although two renders agree on the real one", () => {
  const chart = chartWith({ year: 'now | date "2006"' });
  execFileSync("tar", ["-czf", join(folder, "shop.tgz"), "-C", dirname(chart), "--", "--chart"]);
  expect(read({ chart: join(folder, "shop.tgz") }, Date.UTC(2001, 5)).variables).toEqual({ S_YEAR: "2001" });
});

it("warns if a chart generates values and Helm does not run in the simulation", () => {
  write("link", `#!/bin/sh\nexec "${findHelm()}" "$@"\n`);
  vi.stubEnv("PATH", dirname(write("bin/helm", `#!/bin/sh\nexec "${folder}/link" "$@"\n`)));
  expect(read({ chart: chartWith({ a: "1" }) }).observations).toEqual([]);
  const { observations, variables } = read({ chart: chartWith({ id: "uuidv4" }) });
  expect(variables["S_ID"]).toHaveLength(36);
  expect(observations).toMatchObject([{ text: expect.stringContaining("other runs on another computer") }]);
});

it("contacts neither the cluster of a kubeconfig nor the URL in a schema", async () => {
  let connections = 0;
  const server = createServer((_, response) => response.writeHead(403, { connection: "close" }).end()).listen(0, "127.0.0.1");
  server.on("connection", () => connections++);
  onTestFinished(() => void server.close());
  await once(server, "listening");
  const { port } = server.address() as AddressInfo;
  const url = `http://127.0.0.1:${port}`;
  const config = {
    clusters: [{ name: "a", cluster: { server: url } }],
    contexts: [{ name: "a", context: { cluster: "a" } }],
    "current-context": "a",
  };
  vi.stubEnv("KUBECONFIG", write(".kube/config", JSON.stringify(config)));
  vi.stubEnv("HOME", folder);
  vi.stubEnv("HELM_KUBEAPISERVER", url);
  const chart = chartWith({ found: 'lookup "v1" "Secret" "default" "s"' });
  // Without the reader's precautions, the listener does notice Helm.
  await once(execFile(findHelm(), ["template", "r", chart, "--dry-run=server"]), "exit");
  expect(connections).toBeGreaterThan(0);
  connections = 0;
  write("--chart/values.schema.json", JSON.stringify({ $ref: `${url}/schema.json` }));
  expect(read({ chart }).variables).toEqual({ S_FOUND: "map[]" });
  // Connections are accepted in order, so any of Helm's comes before this one.
  await fetch(url);
  expect(connections).toBe(1);
});

it("does without a flag that an older Helm lacks, unless that would fetch a schema", () => {
  const older = `#!/bin/sh\ncase "$*" in *--skip-schema*) echo "Error: unknown flag: --skip-schema-validation" >&2; exit 1;; esac\nexec "${findHelm()}" "$@"\n`;
  vi.stubEnv("PATH", dirname(write("bin/helm", older)));
  const chart = chartWith({ a: "1" });
  expect(read({ chart }).variables).toEqual({ S_A: "1" });
  write("--chart/values.schema.json", '{ "$ref": "https:" }');
  expect(() => read({ chart })).toThrow("install Helm 3.16 or later");
});

it("gives Helm none of the user's variables", () => {
  vi.stubEnv("KUBERNETES_SERVICE_HOST", "decoy");
  vi.stubEnv("HELM_KUBETOKEN", "decoy");
  vi.stubEnv("KUBECONFIG", join(folder, "decoy"));
  vi.stubEnv(
    "PATH",
    dirname(write("bin/helm", '#!/bin/sh\necho "[$KUBERNETES_SERVICE_HOST$HELM_KUBETOKEN $KUBECONFIG]" >&2\nexit 1\n')),
  );
  expect(() => read({ chart: chartWith({}) })).toThrow("[ /dev/null]");
});

it("reports Helm's errors without passwords, and its own with their template", () => {
  const values = [write("values.yaml", "auth: { password: correct-horse }")];
  const failing = chartWith({ a: 'fail (print .Values.auth.password " is weak")' });
  expect(() => read({ chart: failing, values })).toThrow(/^`helm template` rejects .*secret\.yaml.*\$AUTH_PASSWORD is weak$/);
  const chart = chartWith({});
  expect(() => read({ chart, values: [write("broken.yaml", "a: [")] })).toThrow("broken.yaml");
  write("--chart/templates/pod.yaml", JSON.stringify(pod({}, { hostNetwork: true }), null, 1));
  expect(() => read({ chart })).toThrow("shop/templates/pod.yaml: `spec.hostNetwork` of Pod/p is not supported");
  write("--chart/Chart.yaml", "{ apiVersion: v2, name: shop, version: 1.0.0, dependencies: [{ name: common, version: 1.0.0 }] }");
  expect(() => read({ chart })).toThrow("seedquake downloads nothing, so run `helm dependency build");
});

it("says that Helm is missing", () => {
  vi.stubEnv("PATH", folder);
  expect(() => read({ chart: chartWith({}) })).toThrow(NotInstalledError);
});

it("renders an upgrade that finds the installed Secrets, also from a packed dependency, and keeps generated values", () => {
  const chart = chartWith({
    mode: ".Release.IsUpgrade",
    found: 'include "password" .',
    generated: "randAlphaNum 16",
    absent: '(lookup "v1" "Secret" "other" "s").data | default "no lookup"',
    piped: '"s" | lookup "v1" "Secret" .Release.Namespace | dig "kind" "none"',
  });
  write("common/Chart.yaml", "apiVersion: v2\nname: common\nversion: 1.0.0\ntype: library\n");
  write(
    `common/templates/_${"long".repeat(30)}.tpl`,
    `{{/* It's a lookup. */}}{{ define "password" }}{{- $old := lookup "v1" "Secret" (print .Release.Namespace) "s" -}}
    {{ if $old }}{{ b64dec $old.data.found }}{{ else if .Release.IsUpgrade }}{{ fail "lost" }}{{ else }}{{ randAlphaNum 16 }}{{ end }}{{ end }}`,
  );
  execFileSync("tar", ["-czf", write("--chart/charts/common-1.0.0.tgz", ""), "--format=pax", "-C", folder, "common"]);
  const { variables } = read({ chart });
  expect(variables).toMatchObject({ S_MODE: "false", S_PIPED: "none", S_ABSENT: "no lookup" });
  expect(readUpgrade({ chart }, { chart }, true).variables).toEqual({ ...variables, S_MODE: "true", S_PIPED: "Secret" });
});

it("gives an upgrade the next revision, also in a dependency and in `tpl`", () => {
  const chart = chartWith({ own: ".Release.Revision", templated: "tpl .Values.suffix ." });
  write("--chart/values.yaml", 'suffix: "r{{ .Release.Revision }}"');
  write("--chart/charts/db/Chart.yaml", "apiVersion: v2\nname: db\nversion: 1.0.0\n");
  const secret = 'apiVersion: v1\nkind: Secret\nmetadata: { name: d }\nstringData: { r: "{{ .Release.Revision }}" }';
  write("--chart/charts/db/templates/deep/secret.yaml", secret);
  const revision = (n: number) => ({ S_OWN: `${n}`, S_TEMPLATED: `r${n}`, D_R: `${n}` });
  expect(read({ chart }).variables).toMatchObject(revision(1));
  expect(readUpgrade({ chart }, { chart }, true).variables).toMatchObject(revision(2));
});

it("says where an installation on a cluster would differ", () => {
  const chart = chartWith({ a: '.Capabilities.APIVersions.Has "policy/v1beta1"', b: '.Capabilities.APIVersions.Has "apps/v1"' });
  write("--chart/values.schema.json", '{ "required": ["size"] }');
  const capabilities = expect.stringContaining("Has for policy/v1beta1, which");
  expect(() => read({ chart })).toThrow(/would refuse these values: .*size/);
  expect(read({ chart, values: [write("v.yaml", "size: 1")] }).notes).toEqual([capabilities]);
});
