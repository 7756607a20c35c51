/** Reads where Ingresses, HTTPRoutes and OpenShift's Routes lead. No run depends on them, so malformed parts are left out. */

import type { Fields } from "./documents.ts";
import type { Route } from "./model.ts";
import { valueAt } from "./problems.ts";

type WrittenRoute = Partial<Record<"host" | "path" | "service" | "namespace" | "port" | "targetPort", unknown>> & {
  readonly isSecure?: boolean;
};

const at = (data: unknown, path: string): unknown => valueAt(data, path.split("."));
const listAt = (data: unknown, path: string): unknown[] => [at(data, path) ?? []].flat();
const textOf = (value: unknown): string | undefined => (typeof value === "string" && value !== "" ? value : undefined);
const portOf = (value: unknown): number | string | undefined => (typeof value === "number" ? value : textOf(value));

function ofIngress(data: Fields): WrittenRoute[] {
  const annotation = (name: string): string | undefined =>
    textOf(valueAt(data, ["metadata", "annotations", `nginx.ingress.kubernetes.io/${name}`]));
  const to = (backend: unknown): WrittenRoute => ({
    service: at(backend, "service.name") ?? at(backend, "serviceName"),
    port: at(backend, "service.port.number") ?? at(backend, "service.port.name") ?? at(backend, "servicePort"),
    isSecure: annotation("backend-protocol") === "HTTPS",
  });
  const rules = listAt(data, "spec.rules").flatMap((rule) =>
    listAt(rule, "http.paths").map((one) => ({
      ...to(at(one, "backend")),
      host: at(rule, "host"),
      path: annotation("rewrite-target") ?? at(one, "path"),
    })),
  );
  return [...rules, to(at(data, "spec.defaultBackend") ?? at(data, "spec.backend"))];
}

function ofHttpRoute(data: Fields): WrittenRoute[] {
  return listAt(data, "spec.rules").flatMap((rule) => {
    const [rewrite] = listAt(rule, "filters").flatMap((filter) => at(filter, "urlRewrite") ?? []);
    return listAt(rule, "backendRefs").map((backend) => ({
      service: at(backend, "name"),
      namespace: at(backend, "namespace"),
      port: at(backend, "port"),
      host: at(rewrite, "hostname") ?? at(data, "spec.hostnames.0"),
      path: at(rewrite, "path.replaceFullPath") ?? at(rewrite, "path.replacePrefixMatch") ?? at(rule, "matches.0.path.value"),
    }));
  });
}

function ofOpenShiftRoute({ spec }: Fields): WrittenRoute[] {
  const isSecure = ["passthrough", "reencrypt"].some((one) => one === at(spec, "tls.termination"));
  const target = { service: at(spec, "to.name"), targetPort: at(spec, "port.targetPort"), isSecure };
  return [{ ...target, host: at(spec, "host"), path: at(spec, "path") }];
}

const readers = new Map<unknown, (data: Fields) => WrittenRoute[]>([
  ["Ingress", ofIngress],
  ["HTTPRoute", ofHttpRoute],
  ["Route", ofOpenShiftRoute],
]);

/** `namespace` is that of the objects that name none. */
export function routesOf(data: Fields, namespace: string): Route[] {
  return (readers.get(data["kind"])?.(data) ?? []).flatMap((written) => {
    const service = textOf(written.service);
    if (service === undefined) return [];
    return {
      title: `${data["kind"]} ${textOf(at(data, "metadata.name")) ?? "without a name"}`,
      service,
      namespace: textOf(written.namespace) ?? textOf(at(data, "metadata.namespace")) ?? namespace,
      port: portOf(written.port),
      targetPort: portOf(written.targetPort),
      host: textOf(written.host)?.replace(/^\*/, "www"),
      // A pattern stands for its literal beginning.
      path: /^\^?(\/(?:[\w/~%-]|\.(?![*+]))*)/.exec(textOf(written.path) ?? "")?.[1] ?? "/",
      isSecure: written.isSecure === true,
    };
  });
}
